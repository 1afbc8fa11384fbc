import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import type { AuditLog } from '#audit'
import { ResumePointNotFoundError, writeCsv, writeNdjson } from '#audit/export'
import { erasuresStream, getTimelineAtRevision, isRefusal, planErasure, type RoomLedger } from '#ledger'
import { toRoomStreamName, type OwnershipGapNote } from '#room'
import type { EventStore } from '#store'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import type { SigningKey } from '../../infrastructure/signing-key.js'
import { AUDIT_LOG, EVENT_STORE, ROOM_LEDGER, SIGNING_KEY } from '../../infrastructure/tokens.js'
import { CheckpointsService } from '../checkpoints.service.js'
import type { ExportEventsDto } from '../dto/export-events.dto.js'
import { checkRoomId, checkTimeRange, invalidFieldError } from '../validation.js'

/** An export that has been validated and is ready to stream. Its first line has already been generated. */
export interface EventExportStream {
  /** The size of the checkpoint that the export is based on. */
  readonly size: number
  readonly lines: AsyncGenerator<string>
}

export class ExportEventsQuery extends Query<EventExportStream | ApiErrorResult> {
  constructor(readonly options: ExportEventsDto) {
    super()
  }
}

const afterNotInExport = invalidFieldError('after', 'is not the ID of an event in this export')

@QueryHandler(ExportEventsQuery)
export class ExportEventsHandler implements IQueryHandler<ExportEventsQuery> {
  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
    @Inject(SIGNING_KEY) private readonly signingKey: SigningKey,
    private readonly checkpoints: CheckpointsService,
  ) {}

  async execute({ options }: ExportEventsQuery): Promise<EventExportStream | ApiErrorResult> {
    const { format = 'ndjson', size: requestedSize, bom, after, roomId, account, subject, from, to, types } = options
    const refusal = checkOptions(options)
    if (refusal) {
      return refusal
    }
    if (roomId !== undefined && !(await this.hasEvents(roomId))) {
      return { refused: 'unknown-room', roomId }
    }

    const checkpoint = requestedSize === undefined ? await this.checkpoints.signNow() : await this.checkpoints.findBySize(requestedSize)
    if (isRefusal(checkpoint)) {
      return checkpoint
    }
    const { size, note } = checkpoint
    // Reject a checkpoint that was signed before an erasure. The export would omit the erasure's own record, so any redacted
    // events in it would appear to have been tampered with.
    if (format === 'ndjson' && requestedSize !== undefined && (await this.hasErasureAfter(size))) {
      return invalidFieldError('size', 'is from before the last erasure. Omit it to export at a new checkpoint')
    }
    if (after !== undefined && !this.isInTree(after, size)) {
      return afterNotInExport
    }

    const origin = this.signingKey.verifier.name
    const request = {
      subjectEventIds: subject === undefined ? undefined : (await planErasure(this.store, { account: subject })).eventIds,
      filter: { roomId, account, subject, from, to, types: types && [...new Set(types)].toSorted() },
      checkpoint: { size, note, origin },
      signer: { name: origin, privateKey: this.signingKey.privateKey },
      notes: roomId === undefined ? [] : await this.readOwnerNotes(roomId, size),
      after,
    }
    const source = { store: this.store, log: this.auditLog }
    const lines = await prefetchFirstLine(format === 'csv' ? writeCsv(source, request, bom) : writeNdjson(source, request))
    return isRefusal(lines) ? lines : { size, lines }
  }

  private async hasEvents(roomId: string): Promise<boolean> {
    const events = await Array.fromAsync(this.store.readStream(toRoomStreamName(roomId), { limit: 1 }))
    return events.length > 0
  }

  private async hasErasureAfter(treeSize: number): Promise<boolean> {
    const latestErasureEvent = await this.store.last([erasuresStream])
    return latestErasureEvent !== undefined && !this.isInTree(latestErasureEvent.id, treeSize)
  }

  private isInTree(eventId: string, treeSize: number): boolean {
    const index = this.auditLog.indexOf(eventId)
    return index !== undefined && index < treeSize
  }

  /** Describes the gaps in a room's owner trail. It ignores events after the checkpoint, so that exports are reproducible. */
  private async readOwnerNotes(roomId: string, treeSize: number): Promise<readonly OwnershipGapNote[]> {
    const lastRevision = await this.findLastRevisionInTree(roomId, treeSize)
    return this.ledger.queryTimeline(roomId, async (timeline) => {
      const { segments } = await getTimelineAtRevision(timeline, lastRevision)
      return segments.flatMap(({ ownerCaveats }) => ownerCaveats.map(({ note }) => note))
    })
  }

  /** Returns the revision of the room's last event that the checkpoint covers, or -1 if there is none. */
  private async findLastRevisionInTree(roomId: string, treeSize: number): Promise<number> {
    for await (const { id, revision } of this.store.readStream(toRoomStreamName(roomId), { direction: 'backwards' })) {
      if (this.isInTree(id, treeSize)) {
        return revision
      }
    }
    return -1
  }
}

const checkOptions = ({ format, bom, size, after, roomId, from, to }: ExportEventsDto): ApiErrorResult | undefined => {
  const invalidRoomId = roomId === undefined ? undefined : checkRoomId(roomId)
  if (invalidRoomId) {
    return invalidRoomId
  }
  if (bom !== undefined && format !== 'csv') {
    return invalidFieldError('bom', 'can be used only with format=csv')
  }
  if (after !== undefined && format === 'csv') {
    return invalidFieldError('after', 'can be used only with format=ndjson')
  }
  if (after !== undefined && size === undefined) {
    return invalidFieldError('after', 'requires size, which must be the size of the export to resume')
  }
  return checkTimeRange({ from, to })
}

/** Reads the first line before the response starts, so that errors such as a store outage can still be reported with a status code. */
const prefetchFirstLine = async (lines: AsyncGenerator<string>): Promise<AsyncGenerator<string> | ApiErrorResult> => {
  try {
    return prepend(await lines.next(), lines)
  } catch (error) {
    if (error instanceof ResumePointNotFoundError) {
      return afterNotInExport
    }
    throw error
  }
}

async function* prepend(first: IteratorResult<string>, rest: AsyncGenerator<string>): AsyncGenerator<string> {
  if (first.done) {
    return
  }
  yield first.value
  yield* rest
}
