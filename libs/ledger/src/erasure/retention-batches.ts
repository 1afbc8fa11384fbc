import { randomUUID } from 'node:crypto'
import { emptiedEventType, livesEmptiedEventType } from '#room'
import { createNonRoomEvent, type EventReplacement, type JsonObject, type RecordedEvent } from '#store'
import { callbackStreams, erasuresStream, expiredRoomStreamPrefix } from '../streams.js'
import { erasureJournalStream } from './erasure-journal.js'
import { createErasureMetadata, createErasureRecorder, getErasureId, getRecordStream, getRedactedEventHashes } from './erasure-recorder.js'
import type { AccountErasureServiceDeps } from './erasures.js'
import { rewriteWithRetry } from './rewrite-with-retry.js'

export type RetentionBatchDeps = Pick<AccountErasureServiceDeps, 'store' | 'stamp' | 'derivedFiles' | 'onRewritten'>

/** An event to empty. By default, it stays in its stream and gets an empty `data` object. */
export interface ExpiredEvent {
  readonly event: RecordedEvent
  readonly stream?: string
  readonly data?: JsonObject
}

/**
 * The journal event that announces a batch. A `RoomsEmptied` batch moves whole rooms to new streams. An `EventsEmptied` batch leaves the
 * events in their streams.
 */
type BatchType = 'RoomsEmptied' | 'EventsEmptied'

/** Ends the name of the stream that an emptied room's on-air events move to. */
export const emptiedOnAirSuffix = '-onAir'
/** Lists the `EventsEmptied` batches that have finished. Without it, each startup would have to search all streams for their events. */
const finishedBatchesStream = 'retentionBatches'
/** Until a batch is this old, another instance may still be about to rewrite its events. */
const maxBatchAgeMs = 3_600_000

/** The emptied event keeps only its storage time and its Merkle leaf. */
const toReplacement = (erasureId: string, { event, stream = event.stream, data = {} }: ExpiredEvent): EventReplacement => {
  const metadata = { schema: 1, recordedAt: event.metadata['recordedAt'] ?? null, erasure: createErasureMetadata(erasureId, event) }
  return { before: event, after: { ...event, stream, id: randomUUID(), type: emptiedEventType, data, metadata } }
}

/**
 * Empties expired events in batches that survive failures and crashes. Callers must hold the rewrite lock. Every asynchronous method can
 * throw StoreUnavailableError.
 */
export class RetentionBatches {
  readonly #deps: RetentionBatchDeps
  readonly #recorder: ReturnType<typeof createErasureRecorder>
  /** The ID of the batch in flight. It stays set if the batch fails. */
  #unfinishedBatchId: string | undefined
  #needsCompaction = false
  #emptiedRooms = 0

  constructor(deps: RetentionBatchDeps) {
    this.#deps = deps
    this.#recorder = createErasureRecorder(deps.store, deps.stamp, undefined, livesEmptiedEventType)
  }

  /** The number of rooms that this process has emptied completely. */
  get emptiedRooms(): number {
    return this.#emptiedRooms
  }

  get hasFailedBatch(): boolean {
    return this.#unfinishedBatchId !== undefined
  }

  /** @param readExpired is called again if another instance rewrites the same events first */
  async run(type: BatchType, readExpired: () => Promise<readonly ExpiredEvent[]>): Promise<void> {
    const { store, stamp, derivedFiles, onRewritten } = this.#deps
    const erasureId = randomUUID()
    this.#unfinishedBatchId = erasureId
    // Append a marker first, because the last event in the log cannot be rewritten.
    await store.append(erasureJournalStream, [createNonRoomEvent(type, { erasureId }, stamp.now())], 'any')
    const changes = await rewriteWithRetry(store, async () => (await readExpired()).map((expired) => toReplacement(erasureId, expired)))
    if (changes.length > 0) {
      this.#needsCompaction = true
      const streams = [...new Set(changes.map(({ before }) => before.stream))]
      const ids = changes.map(({ before, after }) => [before.id, after.id] as const)
      await Promise.all(derivedFiles.map((file) => file.rewrite({ streams, ids })))
      onRewritten()
      // Write the records last. If they are missing after a crash, `finishInterrupted` knows that the steps above may be incomplete.
      const emptiedEvents = changes.map(({ after }) => after).toSorted((a, b) => Number(a.position - b.position))
      await this.#record(erasureId, emptiedEvents, this.#recorder.appendAll)
    }
    if (type === 'EventsEmptied') {
      await this.#markFinished(erasureId)
    }
    this.#unfinishedBatchId = undefined
  }

  /** Finishes the batches that a failure or a crash has interrupted. */
  async finishInterrupted(): Promise<void> {
    const { store, stamp } = this.#deps
    await store.syncRewrites?.()
    const markers = await Array.fromAsync(store.readStream(erasureJournalStream))
    const unrecordedIds = markers.some(({ type }) => type === 'RoomsEmptied') ? await this.#findUnrecordedRoomBatches() : new Set()
    const finishedIds = new Set(await Array.fromAsync(store.readStream(finishedBatchesStream), ({ data }) => data['erasureId']))
    for (const { type, data, metadata } of markers) {
      const erasureId = String(data['erasureId'])
      const isOwnBatch = erasureId === this.#unfinishedBatchId
      if (type === 'RoomsEmptied' && (isOwnBatch || unrecordedIds.has(erasureId))) {
        await this.#finish(erasureId, [expiredRoomStreamPrefix])
      }
      if (type === 'EventsEmptied' && !finishedIds.has(erasureId)) {
        const hasEvents = await this.#finish(erasureId, callbackStreams)
        const isAbandoned = Date.parse(stamp.now()) - Date.parse(String(metadata['recordedAt'])) > maxBatchAgeMs
        if (hasEvents || isOwnBatch || isAbandoned) {
          await this.#markFinished(erasureId)
        }
      }
    }
    this.#unfinishedBatchId = undefined
  }

  /** Removes the old content of the emptied events from the disk. */
  async compact(): Promise<void> {
    if (this.#needsCompaction) {
      await Promise.all([this.#deps.store.compact?.(), ...this.#deps.derivedFiles.map((file) => file.compact())])
      this.#needsCompaction = false
    }
  }

  /** A batch was interrupted if some of its emptied events are not listed in an erasure record. */
  async #findUnrecordedRoomBatches(): Promise<ReadonlySet<unknown>> {
    const { store } = this.#deps
    const unrecordedCounts = new Map<unknown, number>()
    const add = (erasureId: unknown, count: number): void => {
      unrecordedCounts.set(erasureId, (unrecordedCounts.get(erasureId) ?? 0) + count)
    }
    for await (const event of store.readAll({ prefixes: [expiredRoomStreamPrefix] })) {
      add(getErasureId(event), 1)
    }
    for await (const event of store.readStream(erasuresStream)) {
      add(event.data['erasureId'], -getRedactedEventHashes(event).length)
    }
    return new Set([...unrecordedCounts].filter(([, count]) => count > 0).map(([erasureId]) => erasureId))
  }

  /** Repeats the steps that follow the rewrite. Returns false if the batch has not emptied any event. */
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
    const eventsByRecordStream = Map.groupBy(events, ({ stream }) => getRecordStream(stream))
    for (const [stream, streamEvents] of eventsByRecordStream) {
      await append(stream, streamEvents, erasureId, 'room-ledger')
    }
    const isEmptiedRoom = (stream: string): boolean => stream.startsWith(expiredRoomStreamPrefix) && !stream.endsWith(emptiedOnAirSuffix)
    this.#emptiedRooms += new Set(events.map(({ stream }) => stream).filter(isEmptiedRoom)).size
  }

  async #markFinished(erasureId: string): Promise<void> {
    const { store, stamp } = this.#deps
    await store.append(finishedBatchesStream, [createNonRoomEvent('RetentionBatchFinished', { erasureId }, stamp.now())], 'any')
  }
}
