import { randomUUID } from 'node:crypto'
import { emptiedEventType, livesEmptiedEventType } from '#room'
import { createNonRoomEvent, withoutForeignEvents, type EventReplacement, type JsonObject, type RecordedEvent } from '#store'
import { callbackStreams, erasuresStream, expiredRoomStreamPrefix } from '../streams.js'
import { erasureJournalStream } from './erasure-journal.js'
import {
  createErasureMetadata,
  createErasureRecorder,
  getErasureId,
  getErasureRecordStream,
  getRedactedEventHashes,
} from './erasure-recorder.js'
import type { AccountErasureServiceDeps } from './erasures.js'
import { rewriteWithRetry } from './rewrite-with-retry.js'

export type RetentionBatchDeps = Pick<AccountErasureServiceDeps, 'store' | 'stamp' | 'derivedFiles' | 'onRewritten'>

/** An expired event whose content will be removed. By default, the event stays in its stream and its `data` becomes an empty object. */
export interface ExpiredEvent {
  readonly event: RecordedEvent
  readonly stream?: string
  readonly data?: JsonObject
}

/**
 * The type of the journal event that marks the start of a retention batch. A `RoomsEmptied` batch moves whole rooms to new streams. An
 * `EventsEmptied` batch leaves the events in their streams.
 */
type BatchType = 'RoomsEmptied' | 'EventsEmptied'

/** The suffix of the stream that receives an expired room's seat and presence events, as in `emptied-{uuid}-onAir`. */
export const expiredOnAirStreamSuffix = '-onAir'
/** The stream that lists finished batches, so that startup does not have to search the log for their events. */
const finishedBatchesStream = 'retentionBatches'
/** An unfinished batch counts as abandoned after this long. Until then, another instance may still be working on it. */
const maxBatchAgeMs = 3_600_000

/** Builds the replacement for an expired event. Only the event's recording time and Merkle leaf are preserved. */
const toReplacement = (erasureId: string, { event, stream = event.stream, data = {} }: ExpiredEvent): EventReplacement => {
  const metadata = { schema: 1, recordedAt: event.metadata['recordedAt'] ?? null, erasure: createErasureMetadata(erasureId, event) }
  return { before: event, after: { ...event, stream, id: randomUUID(), type: emptiedEventType, data, metadata } }
}

/**
 * Removes the content of expired events, in batches that can be resumed after a failure or a crash. Callers must hold the rewrite lock.
 * Every asynchronous method can throw StoreUnavailableError.
 */
export class RetentionBatchRunner {
  readonly #deps: RetentionBatchDeps
  readonly #recorder: ReturnType<typeof createErasureRecorder>
  /** The ID of the batch in flight. It stays set if the batch fails. */
  #unfinishedBatchId: string | undefined
  #needsCompaction = false
  /** The number of rooms that each batch emptied, keyed by batch ID so that a batch that is finished twice is counted only once. */
  readonly #emptiedRoomsByBatch = new Map<string, number>()

  constructor(deps: RetentionBatchDeps) {
    this.#deps = deps
    this.#recorder = createErasureRecorder(deps.store, deps.stamp, undefined, livesEmptiedEventType)
  }

  /** The number of rooms whose data this process has removed completely. */
  get emptiedRooms(): number {
    return this.#emptiedRoomsByBatch.values().reduce((total, rooms) => total + rooms, 0)
  }

  get hasFailedBatch(): boolean {
    return this.#unfinishedBatchId !== undefined
  }

  /**
   * Runs one retention batch.
   * @param readExpired Returns the expired events. It is called again if another instance rewrites the same events first.
   */
  async run(type: BatchType, cutoff: string, readExpired: () => Promise<readonly ExpiredEvent[]>): Promise<void> {
    const { store, stamp, derivedFiles, onRewritten } = this.#deps
    const erasureId = randomUUID()
    this.#unfinishedBatchId = erasureId
    // Append a marker first, because the last event in the log cannot be rewritten.
    await store.append(erasureJournalStream, [createNonRoomEvent(type, { erasureId, before: cutoff }, stamp.now())], 'any')
    const changes = await rewriteWithRetry(store, async () => (await readExpired()).map((expired) => toReplacement(erasureId, expired)))
    if (changes.length > 0) {
      this.#needsCompaction = true
      const streams = [...new Set(changes.map(({ before }) => before.stream))]
      const ids = changes.map(({ before, after }) => [before.id, after.id] as const)
      await Promise.all(derivedFiles.map((file) => file.rewrite({ streams, ids })))
      onRewritten()
      // Write the erasure records last. If they are missing after a crash, `finishInterrupted` knows that the steps above may be
      // incomplete.
      const emptiedEvents = changes.map(({ after }) => after).toSorted((a, b) => Number(a.position - b.position))
      await this.#record(erasureId, emptiedEvents, this.#recorder.appendAll)
    }
    await this.#markFinished(erasureId)
    this.#unfinishedBatchId = undefined
  }

  /** Finishes the batches that a failure or a crash has interrupted. */
  async finishInterrupted(): Promise<void> {
    const { store, stamp } = this.#deps
    await store.syncRewrites?.()
    const finishedIds = new Set(
      await Array.fromAsync(withoutForeignEvents(store).readStream(finishedBatchesStream), ({ data }) => data['erasureId']),
    )
    const markers = (await Array.fromAsync(withoutForeignEvents(store).readStream(erasureJournalStream))).filter(
      ({ type, data }) => (type === 'RoomsEmptied' || type === 'EventsEmptied') && !finishedIds.has(data['erasureId']),
    )
    // Earlier releases did not record when a `RoomsEmptied` batch finished, so a batch without such a record may be complete anyway.
    const unrecordedCounts = markers.some(({ type }) => type === 'RoomsEmptied') ? await this.#countUnrecordedRoomEvents() : undefined
    for (const { type, data, metadata } of markers) {
      const erasureId = String(data['erasureId'])
      const isOwnBatch = erasureId === this.#unfinishedBatchId
      const unrecordedCount = unrecordedCounts?.get(erasureId)
      let hasEvents = unrecordedCount !== undefined
      if (type === 'EventsEmptied') {
        hasEvents = await this.#finish(erasureId, callbackStreams)
      } else if (isOwnBatch || (unrecordedCount ?? 0) > 0) {
        hasEvents = await this.#finish(erasureId, [expiredRoomStreamPrefix])
      }
      const isAbandoned = Date.parse(stamp.now()) - Date.parse(String(metadata['recordedAt'])) > maxBatchAgeMs
      if (hasEvents || isOwnBatch || isAbandoned) {
        await this.#markFinished(erasureId)
      }
    }
    this.#unfinishedBatchId = undefined
  }

  /** Compacts the store and the read models, so that the data that retention removed no longer remains on disk. */
  async compact(): Promise<void> {
    if (this.#needsCompaction) {
      await Promise.all([this.#deps.store.compact?.(), ...this.#deps.derivedFiles.map((file) => file.compact())])
      this.#needsCompaction = false
    }
  }

  /**
   * Counts the emptied events that are not listed in any erasure record, grouped by batch ID. Any batch with such events was interrupted.
   */
  async #countUnrecordedRoomEvents(): Promise<ReadonlyMap<unknown, number>> {
    const { store } = this.#deps
    const unrecordedCounts = new Map<unknown, number>()
    const add = (erasureId: unknown, count: number): void => {
      unrecordedCounts.set(erasureId, (unrecordedCounts.get(erasureId) ?? 0) + count)
    }
    for await (const event of store.readAll({ prefixes: [expiredRoomStreamPrefix] })) {
      add(getErasureId(event), 1)
    }
    for await (const event of withoutForeignEvents(store).readStream(erasuresStream)) {
      add(event.data['erasureId'], -getRedactedEventHashes(event).length)
    }
    return unrecordedCounts
  }

  /** Completes an interrupted batch by rebuilding the read models and writing its records. Returns false if it emptied no events. */
  async #finish(erasureId: string, prefixes: readonly string[]): Promise<boolean> {
    const { store, derivedFiles, onRewritten } = this.#deps
    const events: RecordedEvent[] = []
    for await (const event of store.readAll({ prefixes })) {
      if (getErasureId(event) === erasureId) {
        events.push(event)
      }
    }
    if (events.length === 0) {
      return false
    }
    this.#needsCompaction = true
    await Promise.all(derivedFiles.map((file) => file.rebuild()))
    onRewritten()
    await this.#record(erasureId, events, this.#recorder.appendMissing)
    return true
  }

  async #record(
    erasureId: string,
    events: readonly RecordedEvent[],
    append: ReturnType<typeof createErasureRecorder>['appendAll'],
  ): Promise<void> {
    const eventsByRecordStream = Map.groupBy(events, ({ stream }) => getErasureRecordStream(stream))
    for (const [stream, streamEvents] of eventsByRecordStream) {
      await append(stream, streamEvents, erasureId, 'room-ledger')
    }
    const isEmptiedRoom = (stream: string): boolean =>
      stream.startsWith(expiredRoomStreamPrefix) && !stream.endsWith(expiredOnAirStreamSuffix)
    this.#emptiedRoomsByBatch.set(erasureId, new Set(events.map(({ stream }) => stream).filter(isEmptiedRoom)).size)
  }

  async #markFinished(erasureId: string): Promise<void> {
    const { store, stamp } = this.#deps
    await store.append(finishedBatchesStream, [createNonRoomEvent('RetentionBatchFinished', { erasureId }, stamp.now())], 'any')
  }
}
