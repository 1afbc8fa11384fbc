import { randomUUID } from 'node:crypto'
import { Backoff, PeriodicTask } from '#async'
import type { RoomIndex } from '#index'
import { createNonRoomEvent, pauseFor, type RecordedEvent, type EventReplacement } from '#store'
import { isRoomNotFound } from '#live-engine'
import { foldRoom, isOperationOpen, readRoomEvents, toRoomStreamName } from '#room'
import { isRefusal } from '../refusal.js'
import { expiredRoomStreamPrefix, erasuresStream } from '../streams.js'
import { erasureJournalStream } from './erasure-journal.js'
import { defaultErasureRetryPolicy, type AccountErasureServiceDeps } from './erasures.js'
import { createErasureRecorder, getErasureId, createErasureMetadata, getRedactedEventHashes } from './erasure-recorder.js'
import { readWholeStream } from './own-events.js'
import { withRewriteLock } from './rewrite-mutex.js'
import { rewriteWithRetry } from './rewrite-with-retry.js'

interface RetentionDeps extends Omit<
  AccountErasureServiceDeps,
  'loadCursorEncoder' | 'withDeliveriesPaused' | 'onErased' | 'shutdownSignal' | 'takeoverCheckMs'
> {
  /** A room's data is removed this many days after the room was last destroyed. 0 disables retention. */
  readonly days: number
  readonly roomIndex: Pick<RoomIndex, 'listRooms' | 'waitFor'>
}

export interface RetentionStatus {
  readonly days: number
  /** The retention cutoff. Data is removed from rooms that were destroyed before this time. */
  readonly before: string
  /** The number of rooms whose data has been removed since the service started. */
  readonly rooms: number
}

const dayMs = 24 * 3_600_000
/** How often to check for shutdown while waiting, in milliseconds. */
const pollIntervalMs = 500
/** The number of expired rooms to process in one batch. */
const batchSize = 200

/** Redacts an event that belongs to an expired room. The redacted event keeps only its storage time and its Merkle leaf. */
const toEmptiedEvent = (erasureId: string, stream: string, event: RecordedEvent): RecordedEvent => ({
  ...event,
  stream,
  id: randomUUID(),
  type: 'Emptied',
  data: {},
  metadata: { schema: 1, recordedAt: event.metadata['recordedAt'] ?? null, erasure: createErasureMetadata(erasureId, event) },
})

/** Removes the data of rooms that are older than the retention period. Their Merkle leaves remain, so every proof stays valid. */
export const createRetentionService = (deps: RetentionDeps) => {
  const { store, stamp, derivedFiles, onRewritten, logger, days, roomIndex, retryPolicy = defaultErasureRetryPolicy } = deps
  const recorder = createErasureRecorder(store, stamp)
  const getCutoff = (): string => new Date(Date.parse(stamp.now()) - days * dayMs).toISOString()
  const stopping = new AbortController()
  let rooms = 0
  /** The ID of the batch in flight. It stays set if the batch fails. */
  let unfinishedBatchId: string | undefined
  let needsCompaction = false

  /** Returns the events of an expired room. Returns an empty array if the room has been used since the cutoff or has an open operation. */
  const readIfExpired = async (roomId: string, before: string): Promise<readonly RecordedEvent[]> => {
    const events = await readWholeStream(store, toRoomStreamName(roomId))
    const { life, operations } = foldRoom(readRoomEvents(events, isRoomNotFound))
    return life?.status === 'destroyed' && life.updatedAt < before && !operations.some(isOperationOpen) ? events : []
  }

  /**
   * Returns the rooms that are confirmed to have expired. The room index alone is unreliable, because it may lag and it ignores pending
   * operations.
   */
  const filterExpired = async (roomIds: readonly string[], before: string): Promise<readonly string[]> => {
    const expiredIds: string[] = []
    for (const roomId of roomIds) {
      if ((await readIfExpired(roomId, before)).length > 0) {
        expiredIds.push(roomId)
      }
    }
    return expiredIds
  }

  const emptyBatch = async (candidates: readonly string[], before: string): Promise<void> => {
    const roomIds = await filterExpired(candidates, before)
    if (roomIds.length === 0) {
      return
    }
    const erasureId = randomUUID()
    unfinishedBatchId = erasureId
    // Append a marker first, because the last event in the log cannot be rewritten.
    await store.append(erasureJournalStream, [createNonRoomEvent('RoomsEmptied', { erasureId }, stamp.now())], 'any')
    const changes = await rewriteWithRetry(store, async () => {
      const batch: EventReplacement[] = []
      for (const roomId of roomIds) {
        const stream = `${expiredRoomStreamPrefix}${randomUUID()}`
        for (const event of await readIfExpired(roomId, before)) {
          batch.push({ before: event, after: toEmptiedEvent(erasureId, stream, event) })
        }
      }
      return batch
    })
    if (changes.length > 0) {
      needsCompaction = true
      const streams = [...new Set(changes.map((change) => change.before.stream))]
      const ids = changes.map((change) => [change.before.id, change.after.id] as const)
      await Promise.all(derivedFiles.map((file) => file.rewrite({ streams, ids })))
      onRewritten()
      // Write the erasure record last. If it is missing after a crash, `finishInterrupted` knows that the steps above may be incomplete.
      const emptiedEvents = changes.map(({ after }) => after).toSorted((a, b) => Number(a.position - b.position))
      await recorder.appendAll(expiredRoomStreamPrefix, emptiedEvents, erasureId, 'room-ledger')
      rooms += streams.length
    }
    unfinishedBatchId = undefined
  }

  /**
   * Finds retention batches that were interrupted. A batch was interrupted if some of its redacted events are not listed in an erasure
   * record.
   */
  const findUnrecordedBatches = async (): Promise<Set<string>> => {
    const markers = await Array.fromAsync(store.readStream(erasureJournalStream))
    if (!markers.some(({ type }) => type === 'RoomsEmptied')) {
      return new Set()
    }
    const unrecordedCounts = new Map<string, number>()
    const add = (erasureId: unknown, count: number): void => {
      unrecordedCounts.set(String(erasureId), (unrecordedCounts.get(String(erasureId)) ?? 0) + count)
    }
    for await (const event of store.readAll({ prefixes: [expiredRoomStreamPrefix] })) {
      add(getErasureId(event), 1)
    }
    for await (const event of store.readStream(erasuresStream)) {
      add(event.data['erasureId'], -getRedactedEventHashes(event).length)
    }
    return new Set([...unrecordedCounts].filter(([, count]) => count > 0).map(([erasureId]) => erasureId))
  }

  /** Finishes the batches that a failure or a crash has interrupted. */
  const finishInterrupted = async (): Promise<void> => {
    await store.syncRewrites?.()
    const batchIds = await findUnrecordedBatches()
    if (unfinishedBatchId !== undefined) {
      batchIds.add(unfinishedBatchId)
    }
    for (const erasureId of batchIds) {
      const events: RecordedEvent[] = []
      for await (const event of store.readAll({ prefixes: [expiredRoomStreamPrefix] })) {
        if (getErasureId(event) === erasureId) {
          events.push(event)
        }
      }
      if (events.length > 0) {
        needsCompaction = true
        await Promise.all(derivedFiles.map((file) => file.rebuild()))
        onRewritten()
        await recorder.appendMissing(expiredRoomStreamPrefix, events, erasureId, 'room-ledger')
        rooms += new Set(events.map(({ stream }) => stream)).size
      }
      if (erasureId === unfinishedBatchId) {
        unfinishedBatchId = undefined
      }
    }
  }
  const resume = (): Promise<void> => withRewriteLock(store, finishInterrupted)

  /**
   * Lists destroyed rooms, oldest first. Waits for the index to catch up, so that no room is missed.
   * @returns undefined on shutdown
   */
  const listDestroyed = async (cursor: string | undefined) => {
    const head = await store.head()
    while (!stopping.signal.aborted) {
      if (await roomIndex.waitFor(head, pollIntervalMs)) {
        const page = roomIndex.listRooms({ status: 'destroyed', sort: 'updatedAt', limit: batchSize, cursor })
        if (!isRefusal(page)) {
          return page
        }
        await pauseFor(pollIntervalMs, stopping.signal)
      }
    }
    return undefined
  }

  const emptyAll = async (): Promise<void> => {
    if (unfinishedBatchId !== undefined) {
      await resume()
    }
    const before = getCutoff()
    // The cursor advances past rooms that have not expired yet, so they do not block the rooms after them.
    let page = days > 0 ? await listDestroyed(undefined) : undefined
    while (page) {
      const candidates = page.items.filter(({ updatedAt }) => updatedAt < before).map(({ roomId }) => roomId)
      await withRewriteLock(store, () => emptyBatch(candidates, before))
      const nextCursor = candidates.length === page.items.length ? page.nextCursor : null
      page = nextCursor === null ? undefined : await listDestroyed(nextCursor)
    }
  }

  let emptying = Promise.resolve()
  const runOnce = async (): Promise<void> => {
    emptying = emptyAll()
    await emptying
    if (needsCompaction && !stopping.signal.aborted) {
      await Promise.all([store.compact?.(), ...derivedFiles.map((file) => file.compact())])
      needsCompaction = false
    }
  }
  const backoff = new Backoff(retryPolicy)
  let nextRunInMs = dayMs
  const task: PeriodicTask = new PeriodicTask({
    runOnStart: true,
    intervalMs: () => nextRunInMs,
    run: async () => {
      await runOnce()
      backoff.reset()
      nextRunInMs = dayMs
      // If retention is disabled, this task runs only once, to compact the store after `resume` has finished an interrupted batch.
      if (days === 0) {
        void task.stop()
      }
    },
    onError: (error) => {
      nextRunInMs = backoff.next()
      logger.error({ err: error }, `Could not remove the data of all rooms older than RETENTION_DAYS. Retrying in ${nextRunInMs / 1000} s`)
    },
  })
  return {
    /** Returns null if retention is disabled and rooms are stored indefinitely. */
    status: (): RetentionStatus | null => (days === 0 ? null : { days, before: getCutoff(), rooms }),
    /** Finishes the batches that a crash has interrupted. Call this before serving requests. @throws StoreUnavailableError */
    resume,
    start: (): void => task.start(),
    stop: async (): Promise<void> => {
      stopping.abort()
      // Shutdown waits for the current batch. It does not wait for compaction, which can take much longer.
      void task.stop()
      await emptying.catch(() => undefined)
    },
  }
}
export type RetentionService = ReturnType<typeof createRetentionService>
