import { randomUUID } from 'node:crypto'
import { Backoff, PeriodicTask } from '#async'
import type { RoomIndex } from '#index'
import { pauseFor, type RecordedEvent } from '#store'
import { parseRoomStreamName, toOnAirStreamName, toRoomStreamName, type EmptiedEventData } from '#room'
import { isRefusal } from '../refusal.js'
import { expiredRoomStreamPrefix } from '../streams.js'
import { defaultErasureRetryPolicy, type AccountErasureServiceDeps } from './erasures.js'
import {
  findExpiredLivesAndCallbacks,
  findExpiredLivesInStream,
  getRetentionCutoff,
  isRoomExpired,
  readExpiredCallbacks,
} from './expired-data.js'
import { readWholeStream } from './own-events.js'
import { expiredOnAirStreamSuffix, RetentionBatchRunner, type ExpiredEvent, type RetentionBatchDeps } from './retention-batches.js'
import { RetentionCutoffTracker } from './retention-cutoff.js'
import { withRewriteLock } from './rewrite-mutex.js'

interface RetentionDeps extends RetentionBatchDeps, Pick<AccountErasureServiceDeps, 'logger' | 'retryPolicy'> {
  /** The number of days after which data expires. 0 disables retention. */
  readonly days: number
  /**
   * Which data to remove. `rooms` (the default) removes only rooms that were destroyed before the cutoff and not created again. `all` also
   * removes expired broadcasts whose room ID is still in use, expired quarantined callbacks, and expired callbacks whose command is listed
   * in `LIVE_CALLBACK_KEEP`.
   */
  readonly scope?: 'rooms' | 'all'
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
const roomsPerBatch = 200
/** The batch size for rooms that are still in use. It is smaller than `roomsPerBatch`, because each room may have years of broadcasts. */
const roomsWithLivesPerBatch = 50
const callbacksPerBatch = 5_000

/** Removes the data that is older than the retention period. The Merkle leaves remain, so every proof stays valid. */
export const createRetentionService = (deps: RetentionDeps) => {
  const { store, stamp, logger, days, scope = 'rooms', roomIndex, retryPolicy = defaultErasureRetryPolicy } = deps
  const batches = new RetentionBatchRunner(deps)
  const getCutoff = (): string => getRetentionCutoff(stamp.now(), days)
  const stopping = new AbortController()
  const cutoffs = new RetentionCutoffTracker(store, days)
  const resume = async (): Promise<void> => {
    await cutoffs.refresh()
    await withRewriteLock(store, () => batches.finishInterrupted())
  }
  const runBatch: RetentionBatchRunner['run'] = (type, before, read) => batches.run(type, before, () => cutoffs.refresh().then(read))

  /** Returns the events of an expired room. Returns an empty array if the room has been used since the cutoff or has an open operation. */
  const readIfExpired = async (roomId: string, before: string): Promise<readonly RecordedEvent[]> => {
    const events = await readWholeStream(store, toRoomStreamName(roomId))
    return isRoomExpired(events, before) ? events : []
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

  /**
   * Reads a room's seat and presence events. Most rooms have none, so an empty stream is trusted, without the slow search of the log for
   * events that were deleted on the server.
   */
  const readOnAirEvents = async (roomId: string): Promise<readonly RecordedEvent[]> => {
    const stream = toOnAirStreamName(roomId)
    const [first] = await Array.fromAsync(store.readStream(stream, { limit: 1 }))
    return first ? readWholeStream(store, stream) : []
  }

  const emptyRooms = async (candidates: readonly string[], before: string): Promise<void> => {
    const roomIds = await filterExpired(candidates, before)
    if (roomIds.length === 0) {
      return
    }
    await runBatch('RoomsEmptied', before, async () => {
      const expiredEvents: ExpiredEvent[] = []
      for (const roomId of roomIds) {
        // The events move to a stream with a random name, because the room ID may identify a person.
        const stream = `${expiredRoomStreamPrefix}${randomUUID()}`
        const roomEvents = await readIfExpired(roomId, before)
        // Remove the seat and presence events first. After a crash, the next run finds the room only if its main stream is still there.
        for (const event of roomEvents.length > 0 ? await readOnAirEvents(roomId) : []) {
          expiredEvents.push({ event, stream: stream + expiredOnAirStreamSuffix })
        }
        for (const event of roomEvents) {
          expiredEvents.push({ event, stream })
        }
      }
      return expiredEvents
    })
  }

  const readExpiredLives = async (streams: readonly string[], before: string): Promise<readonly ExpiredEvent[]> => {
    const expiredEvents: ExpiredEvent[] = []
    for (const stream of streams) {
      const events = await readWholeStream(store, stream)
      const expiredLives = findExpiredLivesInStream(events, before)
      if (!expiredLives) {
        continue
      }
      // As in `emptyRooms`, the seat and presence events must be removed first.
      for (const event of await readOnAirEvents(parseRoomStreamName(stream))) {
        const { occurredAt } = event.metadata
        if (typeof occurredAt === 'string' && occurredAt < expiredLives.nextLifeStart && occurredAt < before) {
          expiredEvents.push({ event })
        }
      }
      const data: EmptiedEventData = { lives: expiredLives.lives, until: expiredLives.until }
      for (const event of events.filter(({ id }) => expiredLives.eventIds.has(id))) {
        expiredEvents.push({ event, data })
      }
    }
    return expiredEvents
  }

  const emptyLives = async (streams: readonly string[], before: string): Promise<void> => {
    for (let from = 0; from < streams.length && !stopping.signal.aborted; from += roomsWithLivesPerBatch) {
      const batchStreams = streams.slice(from, from + roomsWithLivesPerBatch)
      await withRewriteLock(store, () => runBatch('EventsEmptied', before, () => readExpiredLives(batchStreams, before)))
    }
  }

  const emptyCallbacks = async (before: string): Promise<void> => {
    const readAfter = (after: bigint, limit: number) => readExpiredCallbacks(store, before, { after, limit, signal: stopping.signal })
    let after = -1n
    while (!stopping.signal.aborted) {
      const [firstExpired] = await readAfter(after, 1)
      if (!firstExpired) {
        return
      }
      const readBatch = async () => (await readAfter(after, callbacksPerBatch)).map((event) => ({ event }))
      await withRewriteLock(store, () => runBatch('EventsEmptied', before, readBatch))
      after = firstExpired.position
    }
  }

  /**
   * Lists destroyed rooms, oldest first. Waits for the index to catch up, so that no room is missed.
   * @returns undefined on shutdown
   */
  const listDestroyed = async (cursor: string | undefined) => {
    const head = await store.head()
    while (!stopping.signal.aborted) {
      if (await roomIndex.waitFor(head, pollIntervalMs)) {
        const page = roomIndex.listRooms({ status: 'destroyed', sort: 'updatedAt', limit: roomsPerBatch, cursor })
        if (!isRefusal(page)) {
          return page
        }
        await pauseFor(pollIntervalMs, stopping.signal)
      }
    }
    return undefined
  }

  const emptyAll = async (): Promise<void> => {
    if (batches.hasFailedBatch) {
      await resume()
    }
    const before = getCutoff()
    // The cursor advances past rooms that have not expired yet, so they do not block the rooms after them.
    let page = days > 0 ? await listDestroyed(undefined) : undefined
    while (page) {
      const candidates = page.items.filter(({ updatedAt }) => updatedAt < before).map(({ roomId }) => roomId)
      await withRewriteLock(store, () => emptyRooms(candidates, before))
      const nextCursor = candidates.length === page.items.length ? page.nextCursor : null
      page = nextCursor === null ? undefined : await listDestroyed(nextCursor)
    }
    if (days > 0 && scope === 'all') {
      const { livesByStream, callbacks } = await findExpiredLivesAndCallbacks(store, before, stopping.signal)
      await emptyLives([...livesByStream.keys()], before)
      if (callbacks > 0) {
        await emptyCallbacks(before)
      }
    }
  }

  let emptying = Promise.resolve()
  const runOnce = async (): Promise<void> => {
    emptying = emptyAll()
    await emptying
    if (!stopping.signal.aborted) {
      await batches.compact()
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
      // If retention is disabled, this task runs only once. That run compacts the store in case `resume` has finished an interrupted batch.
      if (days === 0) {
        void task.stop()
      }
    },
    onError: (error) => {
      nextRunInMs = backoff.next()
      logger.error({ err: error }, `Could not remove all data older than RETENTION_DAYS. Retrying in ${nextRunInMs / 1000} s`)
    },
  })
  return {
    /** Returns null if retention is disabled and rooms are stored indefinitely. */
    status: (): RetentionStatus | null => (days === 0 ? null : { days, before: getCutoff(), rooms: batches.emptiedRooms }),
    /** Returns the latest cutoff at which any instance or release has emptied data, or undefined if none has. It does not read the store. */
    expiredBefore: (): string | undefined => cutoffs.latest,
    /** Updates `expiredBefore` with the work of other instances. @throws StoreUnavailableError */
    refresh: (): Promise<void> => cutoffs.refresh(),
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
