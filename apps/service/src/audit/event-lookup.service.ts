import { Inject, Injectable } from '@nestjs/common'
import { type AuditLog, type CheckpointStream, findEventById } from '#audit'
import { isRefusal } from '#ledger'
import type { EventStore, RecordedEvent } from '#store'
import type { ApiErrorResult } from '../common/errors/refusals.js'
import { AUDIT_LOG, EVENT_STORE } from '../infrastructure/tokens.js'
import { CHECKPOINT_STREAM } from './tokens.js'

/** How long to wait for the Merkle tree to include the newest events. */
const catchUpTimeoutMs = 5_000

/** Finds events by ID, including ones that were just appended. It uses the Merkle tree, because the store does not index event IDs. */
@Injectable()
export class EventLookupService {
  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
    @Inject(CHECKPOINT_STREAM) private readonly checkpointStream: CheckpointStream,
  ) {}

  async findLeafIndex(eventId: string): Promise<number | ApiErrorResult> {
    const index = this.auditLog.indexOf(eventId)
    if (index !== undefined) {
      return index
    }
    const isCaughtUp = await this.auditLog.catchUp(catchUpTimeoutMs)
    return this.auditLog.indexOf(eventId) ?? (isCaughtUp ? { refused: 'not-under-tree', eventId } : { refused: 'tree-behind' })
  }

  async findEvent(eventId: string): Promise<RecordedEvent | ApiErrorResult> {
    const index = await this.findLeafIndex(eventId)
    if (isRefusal(index)) {
      return index
    }
    const event = await findEventById({ store: this.store, log: this.auditLog, checkpoints: this.checkpointStream }, eventId)
    return event ?? { refused: 'not-under-tree', eventId }
  }
}
