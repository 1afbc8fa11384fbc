import { Inject } from '@nestjs/common'
import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import { type AuditLog, getTypeLimit, readRestores, type RestoreRecord } from '#audit'
import {
  LedgerAlteredError,
  ResumePointNotFoundError,
  writeCsv,
  writeNdjson,
  type ExportFilter,
  type RoomOwners,
  type StatedEnd,
  type StatedOwnerChange,
} from '#audit/export'
import {
  accessLogStream,
  ErasurePlanner,
  erasuresStream,
  getTimelineAtRevision,
  isRefusal,
  type AccessRecord,
  type RoomLedger,
  type RoomTimeline,
} from '#ledger'
import { toRoomStreamName, type BroadcastFigures, type OwnershipGapNote } from '#room'
import { bisectStream, readLastOwnEvent, type EventStore, type RecordedEvent } from '#store'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import type { SigningKey } from '../../infrastructure/signing-key.js'
import { AUDIT_LOG, EVENT_STORE, ROOM_LEDGER, SIGNING_KEY } from '../../infrastructure/tokens.js'
import { CheckpointsService, isSigningSuspended } from '../proofs/checkpoints.service.js'
import type { ExportEventsDto } from './export-events.dto.js'
import { readRoomOwners } from './room-owners.js'
import { ExportStatementService } from './export-statement.service.js'
import { RewriteWatcher } from '../rewrite-watcher.service.js'
import { checkRoomId, checkTimeRange, invalidFieldError } from '../validation.js'

/** An export that has been validated and is ready to stream. Its first line has already been generated. */
export interface EventExportStream {
  /** The size of the checkpoint that the export is based on. */
  readonly size: number
  /** That checkpoint as a signed note. Only a CSV export can lack one. */
  readonly note: string | undefined
  /** The retention cutoff, if the export covers time before it. */
  readonly expiredBefore: string | undefined
  readonly lines: AsyncGenerator<string>
}

/** What an evidence download adds to the export's first line. */
interface EvidenceOptions {
  readonly zone: string | undefined
  /** Called while rewrites are being watched, so that the list cannot name an account that was erased in the meantime. */
  readonly listUnreportedChanges: (() => Promise<readonly StatedOwnerChange[] | ApiErrorResult>) | undefined
  /** Selects the broadcasts of one account, or one broadcast of a room. The function is called like `listUnreportedChanges`. */
  readonly broadcasts:
    | (Pick<ExportFilter, 'owner' | 'life'> & { readonly listEventIds: () => Promise<ReadonlySet<string> | ApiErrorResult> })
    | undefined
  /** Called like `listUnreportedChanges`. */
  readonly listEarlierBroadcasts: (() => Promise<readonly StatedEnd[] | ApiErrorResult>) | undefined
  /** Called like `listUnreportedChanges`. */
  readonly readFigures: (() => Promise<BroadcastFigures | undefined | ApiErrorResult>) | undefined
}

export class ExportEventsQuery extends Query<EventExportStream | ApiErrorResult> {
  constructor(
    readonly options: ExportEventsDto,
    readonly evidence?: EvidenceOptions,
  ) {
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
    private readonly rewriteWatcher: RewriteWatcher,
    private readonly statements: ExportStatementService,
    private readonly checkpoints: CheckpointsService,
    private readonly erasurePlanner: ErasurePlanner,
  ) {}

  async execute({ options, evidence }: ExportEventsQuery): Promise<EventExportStream | ApiErrorResult> {
    const { format = 'ndjson', size: requestedSize, bom, after, consistentWith, roomId, account, subject, from, to, types } = options
    const refusal = checkOptions(options)
    if (refusal) {
      return refusal
    }
    const watch = await this.rewriteWatcher.watch(roomId)
    if (!watch) {
      return { refused: 'rewrite-running' }
    }
    const restores = await readRestores(this.store)
    if (roomId !== undefined && !(await this.isKnownRoom(roomId, restores))) {
      return { refused: 'unknown-room', roomId }
    }

    const checkpoint =
      requestedSize === undefined ? await this.findCurrentCheckpoint(format) : await this.checkpoints.findBySize(requestedSize)
    if (isRefusal(checkpoint)) {
      return checkpoint
    }
    const { size, note } = checkpoint
    // Reject a checkpoint that was signed before an erasure. The export would not include the record of that erasure, so the redacted
    // events would look as if they had been tampered with.
    if (format === 'ndjson' && requestedSize !== undefined && (await this.hasErasureAfter(size))) {
      return invalidFieldError('size', 'is from before the last erasure. Omit it to export at a new checkpoint')
    }
    if (requestedSize !== undefined && restores.some(({ eventId }) => !this.isInTree(eventId, size))) {
      return invalidFieldError('size', 'is from before the last restore. Omit it to export at a new checkpoint')
    }
    const firstRequest = requestedSize === undefined ? undefined : await this.findFirstRequestAfter(size)
    if (after !== undefined && firstRequest && firstRequest.position < watch.lastJobPosition) {
      return invalidFieldError('size', 'is from before the last retention run, so the export cannot be resumed')
    }
    if (after !== undefined && !this.isInTree(after, size)) {
      return afterNotInExport
    }
    // After a backup is restored, a client may have a checkpoint that is larger than the current log. Accept its size, so that the verifier
    // can report which events were lost.
    if (consistentWith !== undefined && consistentWith > Math.max(size, ...restores.map((restore) => restore.checkpoint?.size ?? 0))) {
      return { refused: 'out-of-range', field: 'consistentWith', message: `must be at most ${size}, the size of the export's checkpoint` }
    }

    const unreportedChanges = await evidence?.listUnreportedChanges?.()
    if (unreportedChanges && isRefusal(unreportedChanges)) {
      return unreportedChanges
    }
    const broadcastEventIds = await evidence?.broadcasts?.listEventIds()
    if (broadcastEventIds && isRefusal(broadcastEventIds)) {
      return broadcastEventIds
    }
    const earlierBroadcasts = await evidence?.listEarlierBroadcasts?.()
    if (earlierBroadcasts && isRefusal(earlierBroadcasts)) {
      return earlierBroadcasts
    }
    const broadcast = await evidence?.readFigures?.()
    if (broadcast && isRefusal(broadcast)) {
      return broadcast
    }
    const startedAt = firstRequest && String(firstRequest.metadata['recordedAt'])
    const knownAt = after !== undefined && firstRequest ? await this.findStartOfDownload(firstRequest, size) : undefined
    // The owners and the notes of a room cover all its broadcasts, so evidence about some of them has neither.
    const owners = evidence && !broadcastEventIds ? await this.readStatedOwners(options, size) : undefined
    const statement = {
      ...(await this.statements.describePeriod({ from, to }, { startedAt, knownAt, relevantSince: owners?.from })),
      ...(evidence && {
        zone: evidence.zone,
        createdAt: new Date().toISOString(),
        unreportedChanges,
        owners,
        earlierBroadcasts,
        broadcast,
      }),
    }

    const origin = this.signingKey.verifier.name
    const source = { store: this.store, log: this.auditLog }
    const selection = {
      selectedEventIds: subject === undefined ? broadcastEventIds : await this.erasurePlanner.listEventIds(subject),
      filter: {
        roomId,
        account,
        subject,
        owner: evidence?.broadcasts?.owner,
        life: evidence?.broadcasts?.life,
        from,
        to,
        types: types && [...new Set(types)].toSorted(),
      },
      notes: roomId === undefined || broadcastEventIds ? [] : await this.readOwnerNotes(roomId, size),
      missingEvents: this.checkpoints.listMissingEvents(),
      isOvertaken: watch.isOvertaken,
    }
    const signer = { name: origin, privateKey: this.signingKey.privateKey }
    const allLines =
      format === 'csv' || note === undefined
        ? writeCsv(source, { ...selection, checkpoint }, bom, options.ids)
        : writeNdjson(source, { ...selection, checkpoint: { size, note, origin }, signer, statement, after, consistentWith })
    const lines = await prefetchFirstLine(this.reportLoss(allLines))
    return isRefusal(lines) ? lines : { size, note, expiredBefore: statement.expiredBefore, lines }
  }

  /**
   * Returns the checkpoint to base the export on, which is normally a newly signed one. Signing is not possible if the log has lost events
   * or the sink is unreadable. In that case, a CSV export uses the current tree size. After a loss, an NDJSON export uses the last checkpoint
   * before it, provided that it is still valid.
   */
  private async findCurrentCheckpoint(format: 'ndjson' | 'csv'): Promise<{ size: number; note?: string } | ApiErrorResult> {
    const result = await this.checkpoints.signNow()
    if (!isRefusal(result) || !isSigningSuspended(result)) {
      return result
    }
    if (format === 'csv') {
      return { size: this.auditLog.status().size }
    }
    const lastCheckpoint = await this.checkpoints.findLastBeforeLoss()
    return lastCheckpoint && !(await this.hasErasureAfter(lastCheckpoint.size)) ? lastCheckpoint : result
  }

  /**
   * Yields the export's lines unchanged. If the export finds that the log does not match the Merkle tree, the checkpoint signer is
   * notified. The next request can then report which events are missing.
   */
  private async *reportLoss(lines: AsyncGenerator<string>): AsyncGenerator<string> {
    try {
      yield* lines
    } catch (error) {
      if (error instanceof LedgerAlteredError) {
        this.checkpoints.suspectLoss()
      }
      throw error
    }
  }

  /**
   * Returns true if the room has events, or had events that are now missing from the store. The second case lets an export of the room
   * report the loss.
   */
  private async isKnownRoom(roomId: string, restores: readonly RestoreRecord[]): Promise<boolean> {
    const roomStream = toRoomStreamName(roomId)
    const events = await Array.fromAsync(this.store.raw.readStream(roomStream, { limit: 1 }))
    const missingEvents = [...(this.checkpoints.listMissingEvents() ?? []), ...restores.flatMap((restore) => restore.missingEvents)]
    return events.length > 0 || missingEvents.some(({ stream }) => stream === roomStream)
  }

  private async hasErasureAfter(treeSize: number): Promise<boolean> {
    const latestErasureEvent = await readLastOwnEvent(this.store, erasuresStream)
    return latestErasureEvent !== undefined && !this.isInTree(latestErasureEvent.id, treeSize)
  }

  private isInTree(eventId: string, treeSize: number): boolean {
    const index = this.auditLog.indexOf(eventId)
    return index !== undefined && index < treeSize
  }

  /** Describes the gaps in a room's owner trail. */
  private readOwnerNotes(roomId: string, treeSize: number): Promise<readonly OwnershipGapNote[]> {
    return this.queryTimeline(roomId, treeSize, ({ segments }) =>
      segments.flatMap(({ ownerCaveats }) => ownerCaveats.map(({ note }) => note)),
    )
  }

  /** The events of a whole room prove its owners, so only a part of one needs the statement. */
  private async readStatedOwners({ roomId, from, to, types }: ExportEventsDto, treeSize: number): Promise<RoomOwners | undefined> {
    if (roomId === undefined || (from ?? to ?? getTypeLimit({ types })) === undefined) {
      return undefined
    }
    return this.queryTimeline(roomId, treeSize, (timeline) => readRoomOwners(timeline, { from, to }))
  }

  /** Ignores events after the checkpoint, so that exports are reproducible. */
  private async queryTimeline<Result>(
    roomId: string,
    treeSize: number,
    read: (timeline: RoomTimeline) => Result | Promise<Result>,
  ): Promise<Result> {
    const lastRevision = await this.findLastRevisionInTree(toRoomStreamName(roomId), treeSize)
    return this.ledger.queryTimeline(roomId, async (timeline) => read(await getTimelineAtRevision(timeline, lastRevision)))
  }

  /** An export is logged right after its checkpoint is signed, so this access log entry shows when an interrupted export began. */
  private async findFirstRequestAfter(treeSize: number): Promise<RecordedEvent | undefined> {
    const from = (await this.findLastRevisionInTree(accessLogStream, treeSize)) + 1
    const [request] = await Array.fromAsync(this.store.readStream(accessLogStream, { from, limit: 1 }))
    return request
  }

  /**
   * Returns when the download that is being resumed began. That is the time of `firstRequest`, unless a client later started a new download
   * at the same tree size. The latest of those downloads is then assumed.
   */
  private async findStartOfDownload(firstRequest: RecordedEvent, treeSize: number): Promise<string> {
    let start = firstRequest
    for await (const entry of this.store.readStream(accessLogStream, { from: firstRequest.revision })) {
      const { route, query, status } = entry.data as Partial<AccessRecord>
      if (route === '/v1/audit/export' && status === 200 && query?.['size'] === String(treeSize) && query['after'] === undefined) {
        start = entry
      }
    }
    return String(start.metadata['recordedAt'])
  }

  /** Returns the revision of the stream's last event that the checkpoint covers, or -1 if there is none. */
  private async findLastRevisionInTree(stream: string, treeSize: number): Promise<number> {
    const isCovered = ({ position }: RecordedEvent): boolean => (this.auditLog.indexAt(position) ?? Infinity) < treeSize
    return (await bisectStream(this.store, stream, isCovered)) - 1
  }
}

const checkOptions = ({ format, bom, size, after, consistentWith, roomId, from, to }: ExportEventsDto): ApiErrorResult | undefined => {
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
  if (consistentWith !== undefined && format === 'csv') {
    return invalidFieldError('consistentWith', 'can be used only with format=ndjson')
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
