import { Inject, Injectable } from '@nestjs/common'
import type { Deadline } from '#async'
import type { AuditLog } from '#audit'
import { isRefusal } from '#ledger'
import type { RecordedEvent } from '#store'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { AUDIT_LOG } from '../../infrastructure/tokens.js'

/** Finds events by ID, including ones that were just appended. It uses the Merkle tree, because the store does not index event IDs. */
@Injectable()
export class EventLookupService {
  constructor(@Inject(AUDIT_LOG) private readonly auditLog: AuditLog) {}

  async findLeafIndex(eventId: string, deadline: Deadline): Promise<number | ApiErrorResult> {
    const index = this.auditLog.indexOf(eventId)
    if (index !== undefined) {
      return index
    }
    const isCaughtUp = await this.auditLog.catchUp(deadline.remainingMs)
    return this.auditLog.indexOf(eventId) ?? (isCaughtUp ? { refused: 'not-under-tree', eventId } : { refused: 'tree-behind' })
  }

  async findEvent(eventId: string, deadline: Deadline): Promise<RecordedEvent | ApiErrorResult> {
    const index = await this.findLeafIndex(eventId, deadline)
    if (isRefusal(index)) {
      return index
    }
    const [event] = await Array.fromAsync(this.auditLog.readEvents({ eventIds: [eventId] }))
    return event ?? { refused: 'not-under-tree', eventId }
  }
}
