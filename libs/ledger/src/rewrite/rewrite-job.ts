import { isAuditedStream } from '#audit'
import type { Projector } from '#index/projectors'
import { getRoomIdOfStream } from '#room'
import { StoreUnavailableError, type EventReplacement, type EventStore, type RecordedEvent } from '#store'
import type { EnvelopeContext } from '../common/envelope.js'
import { markRoomMoved } from '../common/history-marks.js'
import { HoldMatcher } from '../legal-holds/hold-matcher.js'
import { RoomHolds } from '../legal-holds/room-holds.js'
import { expiredRoomStreamPrefix, merkleTreeStreams } from '../common/streams.js'
import { RewriteJournal } from './rewrite-journal.js'
import { getErasureId } from './erasure-recorder.js'
import { retryOnConflict } from './retry-on-conflict.js'
import { readStoredEvents } from '../stored-events/stream-pages.js'

/** The read models are updated early when this many rewritten events are waiting for them. */
const maxWaitingEvents = 50_000
/** A job may continue for this long during a shutdown, because resuming it costs a search of the log and a rebuild. */
const shutdownGraceMs = 3_000

export type RewritePhase = 'waiting' | 'rewriting' | 'indexing' | 'recording' | 'compacting'
type Replacements = readonly EventReplacement[]

export interface RewriteJobDeps {
  readonly store: EventStore
  readonly stamp: EnvelopeContext
  /** The read-model databases. Data must be removed from them as well as from the log. */
  readonly derivedFiles: readonly Pick<Projector, 'rewrite' | 'rebuild' | 'compact'>[]
  /** Stops a long job between two pages, and ends the background retries. */
  readonly shutdownSignal?: AbortSignal
}

/**
 * Writes the replacements of one erasure or retention batch, page by page, and remembers what it changed across attempts. No other code
 * changes the ledger's events, so this class is where legal holds are enforced. Every method can throw StoreUnavailableError.
 */
export class RewriteJob {
  readonly #deps: RewriteJobDeps
  readonly #erasureId: string
  /** The revisions that this job may have rewritten, by current stream. Failed writes are included, because they may have taken effect. */
  readonly #revisionsByStream = new Map<string, number[]>()
  /** The changes that the read models do not have yet. A renamed stream is listed under both of its names. */
  readonly #waiting = { streams: new Set<string>(), ids: new Map<string, string>(), positions: new Set<bigint>() }
  /** A room that this attempt has begun to change is finished under the holds that it had then, so that no room is left in two halves. */
  readonly #startedRooms = new Map<string, RoomHolds>()
  #locks = new DisposableStack()
  #needsRebuild: boolean
  #lastMarker = -1n
  #stopAt: number | undefined

  /** The holds that made this attempt skip events. */
  readonly holdIds = new Set<string>()
  phase: RewritePhase = 'waiting'
  /** The number of events that are known to be rewritten. */
  done = 0

  /** @param isTakenOver True if another process began the job. Its earlier changes are unknown, so the read models must be rebuilt. */
  constructor(deps: RewriteJobDeps, erasureId: string, isTakenOver: boolean) {
    this.#deps = deps
    this.#erasureId = erasureId
    this.#needsRebuild = isTakenOver
  }

  /** The current names of the streams that this job may have changed. */
  get streams(): readonly string[] {
    return [...this.#revisionsByStream.keys()]
  }

  /** @param position The position of the job's journal entry. */
  beginAttempt(position: bigint): void {
    this.#lastMarker = position
    this.phase = 'rewriting'
    this.done = 0
    this.holdIds.clear()
    this.#startedRooms.clear()
  }

  /** Appends a marker and returns its position. The store cannot rewrite the last event in the log, so a marker must follow it. */
  async appendMarker(): Promise<bigint> {
    this.#lastMarker = await new RewriteJournal(this.#deps.store, this.#deps.stamp.now).markResumed(this.#erasureId)
    return this.#lastMarker
  }

  /** Registers an event that an earlier attempt or another instance has rewritten for this job. */
  addRewritten(event: Pick<RecordedEvent, 'stream' | 'revision'>): void {
    this.#track(event)
    this.done += 1
  }

  /** Registers a room that an earlier attempt has left half changed. */
  addStartedRoom(roomId: string): void {
    this.#startedRooms.set(roomId, new RoomHolds())
  }

  /** Delays appends to a stream that moves. The lock outlasts a failed attempt, because an append to half a stream would leave a gap. */
  lockStream(stream: string): void {
    this.#locks.use(this.#deps.store.lockStream(stream))
  }

  releaseLocks(): void {
    this.#locks.dispose()
    this.#locks = new DisposableStack()
  }

  /**
   * Writes one page of replacements. A stream that moves must be complete within the page.
   * @param computePage Called again if the events change before they are written.
   */
  rewritePage(computePage: () => Promise<Replacements>): Promise<void> {
    return retryOnConflict(async () => this.#write(await computePage()))
  }

  /**
   * Rewrites one stream of any length. Lock the stream first if its events move to another stream.
   * @param computePages Called again if another instance rewrites the same events first.
   */
  rewriteStream(stream: string, computePages: () => AsyncIterable<Replacements>): Promise<void> {
    const isRoomStream = getRoomIdOfStream(stream) !== undefined
    return retryOnConflict(async () => {
      if (isRoomStream && this.#deps.store.movesStreamsAtomically) {
        return this.#write((await Array.fromAsync(computePages())).flat())
      }
      for await (const page of computePages()) {
        if (!(await this.#write(page))) {
          return false
        }
        if (!isRoomStream && this.#waiting.positions.size >= maxWaitingEvents) {
          await this.updateReadModels()
        }
      }
      return true
    })
  }

  /** Reads the events of these streams that the job has rewritten, in any attempt. */
  async *readRewritten(streams: readonly string[]): AsyncGenerator<RecordedEvent> {
    for (const stream of streams) {
      const revisions = this.#revisionsByStream.get(stream)?.toSorted((a, b) => a - b) ?? []
      for await (const event of readStoredEvents(this.#deps.store, stream, revisions)) {
        this.throwIfStopping()
        if (getErasureId(event) === this.#erasureId) {
          yield event
        }
      }
    }
  }

  async updateReadModels(): Promise<void> {
    const { derivedFiles } = this.#deps
    const summary = { streams: [...this.#waiting.streams], ids: [...this.#waiting.ids], positions: [...this.#waiting.positions] }
    await Promise.all(derivedFiles.map((file) => (this.#needsRebuild ? file.rebuild() : file.rewrite(summary))))
    this.#needsRebuild = false
    this.#waiting.streams.clear()
    this.#waiting.ids.clear()
    this.#waiting.positions.clear()
  }

  throwIfStopping(): void {
    if (!this.#deps.shutdownSignal?.aborted) {
      return
    }
    this.#stopAt ??= performance.now() + shutdownGraceMs
    if (performance.now() > this.#stopAt) {
      throw new StoreUnavailableError('The service is shutting down')
    }
  }

  /** Returns false if the events have changed since they were read. */
  async #write(page: Replacements): Promise<boolean> {
    this.throwIfStopping()
    const replacements = page.length === 0 ? page : await this.#withoutHeldEvents(page)
    if (replacements.length === 0) {
      return true
    }
    if (replacements.some(({ before }) => before.position > this.#lastMarker)) {
      await this.appendMarker()
    }
    if (replacements.some(({ before, after }) => before.stream !== after.stream)) {
      await markRoomMoved(this.#deps.store, this.#deps.stamp.now)
    }
    // The other streams contain the service's bookkeeping, which is in no read model and needs no erasure record.
    const audited = replacements.filter(({ before }) => isAuditedStream(merkleTreeStreams, before.stream))
    for (const { before, after } of audited) {
      this.#track(after)
      this.#waiting.positions.add(after.position)
      this.#waiting.streams.add(before.stream)
      // An emptied room has no rows in the room index.
      if (!after.stream.startsWith(expiredRoomStreamPrefix)) {
        this.#waiting.streams.add(after.stream)
      }
      if (before.id !== after.id) {
        this.#waiting.ids.set(before.id, after.id)
      }
    }
    if (!(await this.#deps.store.rewrite(replacements))) {
      audited.forEach(({ before }) => this.#waiting.ids.delete(before.id))
      return false
    }
    this.done += audited.length
    return true
  }

  async #withoutHeldEvents(page: Replacements): Promise<Replacements> {
    const holdMatcher = await HoldMatcher.load(this.#deps.store)
    const allowed: EventReplacement[] = []
    for (const replacement of page) {
      const roomId = getRoomIdOfStream(replacement.before.stream)
      const room = roomId === undefined ? undefined : (this.#startedRooms.get(roomId) ?? (await holdMatcher.loadRoom(roomId)))
      const holdIds = room ? room.findForReplacement(replacement) : await holdMatcher.findForEvent(replacement.before)
      holdIds.forEach((holdId) => this.holdIds.add(holdId))
      if (holdIds.length > 0) {
        continue
      }
      allowed.push(replacement)
      if (roomId !== undefined) {
        this.#startedRooms.set(roomId, room!)
      }
    }
    return allowed
  }

  #track({ stream, revision }: Pick<RecordedEvent, 'stream' | 'revision'>): void {
    const revisions = this.#revisionsByStream.get(stream) ?? []
    revisions.push(revision)
    this.#revisionsByStream.set(stream, revisions)
  }
}
