import { randomUUID } from 'node:crypto'
import { Mutex, PeriodicTask } from '#async'
import type { RoomIndex } from '#index'
import { livesEmptiedEventType, roomStreamPrefix } from '#room'
import { markErrorAsSensitive, pauseFor } from '#store'
import { HoldMatcher } from '../legal-holds/hold-matcher.js'
import { isRefusal } from '../common/refusal.js'
import type { BatchType, PendingBatch, RoomExpiry } from '../rewrite/journal-entries.js'
import { expiredRoomStreamPrefix } from '../common/streams.js'
import { emptyLongRoom, emptyShortRooms, emptyStreams, isLongRoom, type BatchContext } from './empty-events.js'
import { RewriteJournal } from '../rewrite/rewrite-journal.js'
import { ErasureRecorder } from '../rewrite/erasure-recorder.js'
import {
  createOldEventScanner,
  expiredOnAirStreamSuffix,
  findRooms,
  getRetentionCutoff,
  planRoomExpiry,
  readExpiredCallbacks,
  selectOldEndings,
  toRanges,
  withoutHeldData,
  type OldEventReader,
} from './expired-data.js'
import { inspectBatches, selectBatchesOfOthers, type Instances } from './interrupted-batches.js'
import { repairLostRecords } from './lost-records.js'
import { createTaskRunner, type TaskRunner } from '../rewrite/task-runner.js'
import { CompactionDebt } from './compaction-debt.js'
import { RetentionCutoffTracker } from './retention-cutoff.js'
import { defaultTakeoverCheckMs, type RewriteRunner, type RewriteRunnerDeps, type RewriteWork } from '../rewrite/rewrite-runner.js'
import { toPages } from '../stored-events/stream-pages.js'
import { NotSettledError, SettledCheck, type LossCheck } from './settled-check.js'

export interface RetentionDeps extends Pick<RewriteRunnerDeps, 'store' | 'stamp' | 'logger' | 'takeoverCheckMs'> {
  readonly continuity: LossCheck
  /** The number of days after which data expires. 0 disables retention. */
  readonly days: number
  /**
   * Which data to remove. `rooms` (the default) removes only rooms that were destroyed before the cutoff and not created again. `all` also
   * removes expired broadcasts whose room ID is still in use, expired commands for room IDs without a broadcast, expired quarantined
   * callbacks, and expired callbacks whose command is listed in `LIVE_CALLBACK_KEEP`.
   */
  readonly scope?: 'rooms' | 'all'
  /** Where to note a compaction that is due, so that it also happens after a restart. */
  readonly dataDir?: string
  readonly instances?: Instances
  /** Finds the destroyed rooms. It is not needed to finish interrupted batches. */
  readonly roomIndex?: Pick<RoomIndex, 'listRooms' | 'waitFor'>
  readonly runLogTask?: TaskRunner<{ planRoomExpiry: typeof planRoomExpiry }>
  /** Finds old events with an index. Default: a search of the whole log. */
  readonly readOldEvents?: OldEventReader
  /** Waits until the other instances have read the journal, so that they report a new cutoff before its data disappears. */
  readonly waitForOtherInstances?: () => Promise<void>
}

export interface RetentionStatus {
  readonly days: number
  /** The retention cutoff. Data is removed from rooms that were destroyed before this time. */
  readonly before: string
  /** The number of rooms whose data has been removed since the service started. */
  readonly rooms: number
}

type BatchStep = (context: BatchContext) => Promise<void>

const dayMs = 24 * 3_600_000
const pollIntervalMs = 200
/** How often a run that is waiting checks whether the ledger has settled. */
const recheckIntervalMs = 2_000
const roomsPerBatch = 200
const callbacksPerBatch = 5_000
/** A batch that may be running on another instance is taken over only after it has emptied nothing for this long. */
const takeoverQuietMs = 3_000

const isEmptiedRoom = (stream: string): boolean =>
  stream.startsWith(roomStreamPrefix) || (stream.startsWith(expiredRoomStreamPrefix) && !stream.endsWith(expiredOnAirStreamSuffix))

/**
 * Removes the data that is older than the retention period. The Merkle leaves remain, so every proof stays valid. This service finds the
 * data and divides it into batches, and `RewriteRunner` carries them out.
 */
export const createRetentionService = (deps: RetentionDeps, runner: RewriteRunner) => {
  const stopping = new AbortController()
  const { store, stamp, logger, days, scope = 'rooms', roomIndex, takeoverCheckMs = defaultTakeoverCheckMs } = deps
  const { runLogTask = createTaskRunner(store, { planRoomExpiry }), readOldEvents = createOldEventScanner(store, stopping.signal) } = deps
  const journal = new RewriteJournal(store, stamp.now)
  const cutoffs = new RetentionCutoffTracker(store, days)
  const mutex = new Mutex()
  const recorder = new ErasureRecorder(store, stamp, livesEmptiedEventType)
  // The ledger's clock stays ahead for a while after the system clock has been set back.
  const getTime = (): string => new Date(Math.min(Date.parse(stamp.now()), Date.now())).toISOString()
  let settledCheck = new SettledCheck(store, deps.continuity)
  /** Why the last run did not complete. The runner retries a failed run, and `recheck` retries a run that is waiting. */
  let interruption: 'failed' | 'waiting' | undefined
  /** What each batch has emptied since the last log line. It is keyed by batch ID, so that a batch that ends twice counts once. */
  const unloggedBatches = new Map<string, { readonly rooms: number; readonly events: number }>()
  const sumUnlogged = (field: 'rooms' | 'events'): number => unloggedBatches.values().reduce((total, counts) => total + counts[field], 0)
  let loggedRooms = 0
  const debt = new CompactionDebt(deps.dataDir)

  const toWork = (batch: PendingBatch, step: BatchStep): RewriteWork => ({
    ...batch,
    recorder,
    requesterId: 'room-ledger',
    rewrite: (job) => step({ store, batch, job }),
    end: async ({ streams, events }) => {
      unloggedBatches.set(batch.erasureId, { rooms: batch.type === 'RoomsEmptied' ? [...streams].filter(isEmptiedRoom).length : 0, events })
      await debt.addBatch(() => journal.endBatch(batch))
    },
  })

  /** Waits until the batches have ended, or until no instance has rewritten events for `quietMs`. Returns those that have not ended. */
  const waitForBatches = async (batches: readonly PendingBatch[], quietMs: number): Promise<readonly PendingBatch[]> => {
    let remaining = batches
    let lastRewrite: bigint | undefined
    let deadline = performance.now() + quietMs
    while (remaining.length > 0 && performance.now() < deadline && !stopping.signal.aborted) {
      await pauseFor(pollIntervalMs, stopping.signal)
      const rewrite = await store.syncRewrites()
      if (rewrite !== lastRewrite || remaining.some(({ erasureId }) => runner.getJob(erasureId)?.phase === 'rewriting')) {
        lastRewrite = rewrite
        deadline = performance.now() + quietMs
      }
      const pendingIds = new Set((await journal.listPendingBatches()).map(({ erasureId }) => erasureId))
      remaining = remaining.filter(({ erasureId }) => pendingIds.has(erasureId))
    }
    return remaining
  }

  /** An interrupted batch records what it has emptied, and completes a half-emptied room. The next run finds the rest again. */
  const loadUnfinished = async (): Promise<readonly RewriteWork[]> => {
    const work: RewriteWork[] = []
    const pending = await journal.listPendingBatches()
    const unknownBatches = pending.filter(({ erasureId }) => !runner.getJob(erasureId))
    const ofOthers = await selectBatchesOfOthers(store, unknownBatches, Date.parse(stamp.now()), deps.instances)
    const batches = ofOthers.length > 0 ? await waitForBatches(pending, Math.min(takeoverQuietMs, takeoverCheckMs)) : pending
    for (const { batch, emptied, recordedCount } of await inspectBatches(store, batches)) {
      const isOwnBatch = runner.getJob(batch.erasureId) !== undefined
      // Releases before 0.2.0 did not mark their batches as finished, so a batch whose events all have records is complete.
      if (emptied.length > recordedCount || (emptied.length > 0 && (isOwnBatch || batch.longRoom))) {
        const step: BatchStep = async (context) => {
          emptied.forEach((event) => context.job.addRewritten(event))
          await (batch.longRoom && emptyLongRoom(context, batch.longRoom))
        }
        work.push(toWork(batch, step))
        interruption ??= 'waiting'
      } else if (emptied.length > 0 || !ofOthers.includes(batch)) {
        await journal.endBatch(batch)
        interruption ??= 'waiting'
      }
    }
    return work
  }

  /** The caller must hold the runner's lock. */
  const runBatch = async (type: BatchType, cutoff: string, step: BatchStep, longRoom?: RoomExpiry): Promise<void> => {
    await settledCheck.assertSettled()
    const erasureId = randomUUID()
    const isNewCutoff = cutoffs.latest !== cutoff
    runner.register(erasureId)
    const batch = await journal.beginBatch(erasureId, type, cutoff, longRoom, deps.instances?.ownId)
    await cutoffs.refresh()
    if (isNewCutoff) {
      await deps.waitForOtherInstances?.()
    }
    await runner.run(toWork(batch, step))
  }

  /** The candidates come from an index, which may lag and ignores open operations, so each room is checked against its stream. */
  const emptyRooms = async (candidates: readonly string[], cutoff: string, { wholeRooms = false } = {}): Promise<void> => {
    const holdMatcher = await HoldMatcher.load(store)
    const rooms: RoomExpiry[] = []
    for (const roomId of new Set(candidates)) {
      const plan = (before: string): Promise<RoomExpiry | undefined> => runLogTask('planRoomExpiry', { roomId, cutoff: before })
      const expiry = stopping.signal.aborted ? undefined : await plan(cutoff)
      const isInScope = expiry?.isWholeRoom === wholeRooms && (scope === 'all' || (expiry.lives === 0 && !expiry.isUnusedRoomId))
      const room = isInScope && (await withoutHeldData(expiry, cutoff, holdMatcher, plan))
      if (room) {
        rooms.push(room)
      }
    }
    for (const [isWholeRoom, group] of Map.groupBy(rooms, (room) => room.isWholeRoom)) {
      await runRoomBatches(isWholeRoom ? 'RoomsEmptied' : 'EventsEmptied', group, cutoff)
    }
  }

  const runRoomBatches = async (type: BatchType, rooms: readonly RoomExpiry[], cutoff: string): Promise<void> => {
    const shortRooms = rooms.filter((room) => !isLongRoom(room))
    if (shortRooms.length > 0 && !stopping.signal.aborted) {
      await runBatch(type, cutoff, (context) => emptyShortRooms(context, shortRooms))
    }
    for (const room of rooms.filter(isLongRoom)) {
      if (!stopping.signal.aborted) {
        await runBatch(type, cutoff, (context) => emptyLongRoom(context, room), room)
      }
    }
  }

  /** Yields the rooms that were destroyed before the cutoff, oldest first. Waits for the index to catch up, so that no room is missed. */
  async function* listDestroyedRooms(cutoff: string): AsyncGenerator<string> {
    if (!roomIndex) {
      return
    }
    let cursor: string | undefined
    let head = await store.head()
    while (!stopping.signal.aborted) {
      const isCurrent = await roomIndex.waitFor(head, pollIntervalMs)
      const page = isCurrent ? roomIndex.listRooms({ status: 'destroyed', sort: 'updatedAt', limit: roomsPerBatch, cursor }) : undefined
      if (!page || isRefusal(page)) {
        await pauseFor(pollIntervalMs, stopping.signal)
        continue
      }
      const roomIds = page.items.filter(({ updatedAt }) => updatedAt < cutoff).map(({ roomId }) => roomId)
      yield* roomIds
      if (roomIds.length < page.items.length || page.nextCursor === null) {
        return
      }
      // The cursor advances past rooms that cannot be emptied, so they do not block the rooms after them.
      cursor = page.nextCursor
      head = await store.head()
    }
  }

  /** Takes the lock for one batch at a time, so that an erasure does not wait for the whole run. */
  const forEachBatch = async <Item>(
    items: AsyncIterable<Item>,
    size: number,
    run: (batch: readonly Item[]) => Promise<void>,
  ): Promise<void> => {
    for await (const batch of stopping.signal.aborted ? [] : toPages(items, size)) {
      if (stopping.signal.aborted) {
        return
      }
      await runner.withLock(() => run(batch))
    }
  }

  const emptyExpiredData = async (cutoff: string): Promise<void> => {
    await forEachBatch(listDestroyedRooms(cutoff), roomsPerBatch, (roomIds) => emptyRooms(roomIds, cutoff, { wholeRooms: true }))
    // An expired room keeps its stream while it has a recent decision, and the room index does not list it.
    const emptiedInPlace = { types: [livesEmptiedEventType], to: getTime() }
    const rooms = findRooms(readOldEvents, scope === 'all' ? [emptiedInPlace, selectOldEndings(cutoff)] : [emptiedInPlace])
    await forEachBatch(rooms, roomsPerBatch, (roomIds) => emptyRooms(roomIds, cutoff))
    if (scope !== 'all') {
      return
    }
    await forEachBatch(readExpiredCallbacks(store, cutoff, readOldEvents), callbacksPerBatch, (callbacks) => {
      const streams = Array.from(
        Map.groupBy(callbacks, ({ stream }) => stream),
        ([stream, events]) => ({ stream, ranges: toRanges(events.map(({ revision }) => revision)) }),
      )
      return runBatch('EventsEmptied', cutoff, (context) => emptyStreams(context, streams))
    })
  }

  const logRun = (before: string): void => {
    const [rooms, events] = [sumUnlogged('rooms'), sumUnlogged('events')]
    loggedRooms += rooms
    unloggedBatches.clear()
    logger.info({ before, rooms, events }, `Retention emptied ${events} event(s) from before ${before}, including ${rooms} whole room(s)`)
  }

  const runOnce = (): Promise<void> =>
    mutex.runExclusive(async () => {
      const startedAt = getTime()
      const cutoff = getRetentionCutoff(startedAt, days)
      const wasWaiting = interruption === 'waiting'
      interruption = undefined
      try {
        await settledCheck.assertSettled(startedAt)
        await emptyExpiredData(cutoff)
        settledCheck.endRun()
        logRun(cutoff)
      } catch (error) {
        if (!(error instanceof NotSettledError)) {
          interruption = 'failed'
          throw error
        }
        interruption = 'waiting'
        logger[wasWaiting ? 'debug' : 'info'](`Retention is paused. ${error.message}`)
      }
    })

  runner.addPolicy({
    listUnfinishedIds: async () => (await journal.listPendingBatches()).map(({ erasureId }) => erasureId),
    loadUnfinished,
    continueAfterFailure: async () => (interruption === 'failed' ? runOnce() : undefined),
    compact: async (compactFiles) => {
      if (debt.isDue && !stopping.signal.aborted) {
        await debt.settle(compactFiles)
      }
    },
  })
  const runAndCompact = async (): Promise<void> => {
    const { batchCount } = debt
    await runOnce()
    if (debt.batchCount > batchCount) {
      runner.compactInBackground()
    }
  }
  const onError = (error: Error): void => runner.scheduleRetry(error)
  const daily = new PeriodicTask({ runOnStart: true, intervalMs: dayMs, run: runAndCompact, onError })
  const recheck = new PeriodicTask({ intervalMs: recheckIntervalMs, run: () => interruption === 'waiting' && runAndCompact(), onError })

  return {
    /** Returns null if retention is disabled and rooms are stored indefinitely. */
    status: (): RetentionStatus | null =>
      days === 0 ? null : { days, before: getRetentionCutoff(getTime(), days), rooms: loggedRooms + sumUnlogged('rooms') },
    /** Returns the latest cutoff at which any instance or release has emptied data, or undefined if none has. It does not read the store. */
    expiredBefore: (): string | undefined => cutoffs.latest,
    /** Updates `expiredBefore` with the work of other instances. @throws StoreUnavailableError */
    refresh: (): Promise<void> => cutoffs.refresh(),
    /** Appends the records that retention lost in releases up to 0.14.0. It never rejects, and the next start repeats a failed attempt. */
    repairRecords: async (): Promise<void> => {
      try {
        const events = await runner.withLock(() => repairLostRecords(store, stamp, stopping.signal))
        if (events > 0) {
          logger.warn({ events }, `Appended the lost retention record of ${events} seat or presence event(s), so that exports verify again`)
        }
      } catch (err) {
        logger[stopping.signal.aborted ? 'debug' : 'error'](
          { err: markErrorAsSensitive(err) },
          'Could not search for lost retention records',
        )
      }
    },
    /** Waits for the batches that any instance is running now, because they may not have seen a new hold. @throws StoreUnavailableError */
    waitForRunningBatches: async (): Promise<void> => {
      const stalled = await waitForBatches(await journal.listPendingBatches(), takeoverCheckMs)
      // A half-emptied room is completed despite a hold, so that must happen before the hold is acknowledged.
      if (stalled.some(({ longRoom }) => longRoom)) {
        await runner.withLock(() => runner.finishUnfinished())
        runner.compactInBackground()
      }
    },
    /** @param check Default: a check that knows only what the store says. */
    start: (check = settledCheck): void => {
      settledCheck = check
      if (days > 0) {
        daily.start()
        recheck.start()
      }
    },
    /** Waits for the current batch to finish or stop. It does not wait for compaction, which can take much longer. */
    stop: async (): Promise<void> => {
      stopping.abort()
      void daily.stop()
      void recheck.stop()
      await mutex.runExclusive(async () => undefined)
    },
  }
}
export type RetentionService = ReturnType<typeof createRetentionService>
