import { pauseFor } from '#store'
import type { DeliveryItem, DeliveryOutcome, DeliverySource } from './delivery-source.js'
import {
  recordDeliveryFailure,
  isTargetThrottled,
  expediteRetriesAfterOutage,
  type RetryDelays,
  type DeliveryState,
} from './delivery-state.js'
import { createDeliveryTracker } from './delivery-tracker.js'
import { isInBacklog } from './lanes.js'
import { createStateWriter, maxSaveIntervalMs } from './state-writer.js'

export interface PusherOptions<Payload> {
  /**
   * Saves the delivery state.
   * @returns False if another writer has changed the state and taken over.
   * @throws StoreUnavailableError
   */
  readonly saveState: (state: DeliveryState) => Promise<boolean>
  /** Receives a function that saves the deferred progress at once. It must not be called after the result is disposed. */
  readonly registerFlush?: (flush: () => Promise<void>) => Disposable
  readonly source: DeliverySource<Payload>
  /** Sends one delivery. The items may come from several streams if `batch` is greater than 1. It must not throw. */
  readonly send: (items: readonly DeliveryItem<Payload>[]) => Promise<DeliveryOutcome>
  /**
   * Called when the target responds with 410 Gone, or when a stream's deliveries have been failing for `giveUpMs`. It is called only once,
   * and is awaited. If this option is omitted, 410 is treated as an ordinary failure.
   */
  readonly onEnd?: (reason: 'gone' | 'failed') => void | Promise<void>
  /** The maximum number of items per delivery. Defaults to 1. */
  readonly batch?: number | undefined
  readonly retryDelays: RetryDelays
  /** How long a stream's deliveries may keep failing before the pusher gives up. By default, it never gives up. */
  readonly giveUpMs?: number | undefined
}

/** The maximum number of items per read from the source. */
const pageSize = 500
/** The maximum number of streams that can have a delivery in flight at the same time. */
const maxConcurrentLanes = 32
/**
 * Reading pauses once the undelivered items reach this size. It leaves room for a callback of 256 KiB in every concurrent lane. With a
 * lower limit, a few large items of a slow stream would hold up the other streams.
 */
const maxPendingBytes = 8 * 1024 * 1024
/**
 * If this many streams have fallen behind, no new items are sent until some streams catch up. This limits the size of the stored
 * state.
 */
const maxWaitingLanes = 100
export const hasTooManyDelayedStreams = ({ lanes }: DeliveryState): boolean => Object.keys(lanes).length >= maxWaitingLanes
/** How often to check whether a retry is due. */
const tickIntervalMs = 250

/**
 * Delivers items from a source to one target, at least once and in order within each lane (a per-stream queue). It runs until the signal
 * aborts or another instance takes over. After a failed delivery, only that lane waits for a retry, and the other lanes continue. At most
 * two pages of items and the delivery state are kept in memory.
 * @returns The final delivery state.
 * @throws StoreUnavailableError Items sent since the last save will be delivered again.
 */
export const runPusher = async <Payload>(
  initialState: DeliveryState,
  options: PusherOptions<Payload>,
  stopSignal: AbortSignal,
): Promise<DeliveryState> => {
  const { source, send, saveState, onEnd, batch = 1, retryDelays, giveUpMs = Infinity } = options
  const controller = new AbortController()
  const signal = AbortSignal.any([stopSignal, controller.signal])
  const fatalError = Promise.withResolvers<never>()
  const saveOrStop = async (state: DeliveryState): Promise<void> => {
    if (!(await saveState(state))) {
      controller.abort()
    }
  }
  const stateWriter = createStateWriter(initialState, saveOrStop, fatalError.reject, signal)
  using _flushRegistration = options.registerFlush?.(stateWriter.flush)
  const tracker = createDeliveryTracker<Payload>(initialState, stateWriter.save)
  const busyLanes = new Map<string, Promise<void>>()
  /** Streams that were part of a failed delivery. Their items are sent separately from other streams' items until a delivery succeeds. */
  const isolatedLanes = new Set(Object.keys(initialState.lanes))

  let onEndResult: void | Promise<void> | undefined
  const giveUp = (reason: 'gone' | 'failed'): void => {
    if (!controller.signal.aborted) {
      onEndResult = onEnd?.(reason)
    }
    controller.abort()
  }
  /**
   * When the current series of failures began, as Unix time in milliseconds. It is 0 until the first delivery succeeds, and undefined while
   * deliveries are succeeding.
   */
  let failingSince: number | undefined = 0
  const handleSuccess = (items: readonly DeliveryItem<Payload>[]): void => {
    const downSince = failingSince
    if (downSince !== undefined && Date.now() - downSince >= retryDelays.first) {
      tracker.reschedule((state) => expediteRetriesAfterOutage(state, downSince, currentTime()))
    }
    failingSince = undefined
    for (const { lane } of items) {
      isolatedLanes.delete(lane)
    }
    tracker.markDelivered(items)
  }
  // All streams use the same jitter, so deliveries that fail together are retried together and saved in one write.
  const jitter = Math.random()
  const handleFailure = (items: readonly DeliveryItem<Payload>[], { why, retryAfter }: Extract<DeliveryOutcome, { ok: false }>): void => {
    failingSince ??= Date.now()
    if (retryAfter !== undefined) {
      tracker.throttleUntil(new Date(Date.now() + retryAfter).toISOString())
    }
    for (const { lane } of items) {
      isolatedLanes.add(lane)
    }
    const [first] = items
    // If the batch mixed several streams, any of them could have caused the failure. Retry each stream separately, without a delay.
    if (items.some(({ lane }) => lane !== first!.lane)) {
      return
    }
    tracker.markFailed(first!, currentTime(), (previous) => {
      const streak = recordDeliveryFailure(previous, why, Date.now(), retryDelays, jitter, retryAfter)
      if (Date.now() - Date.parse(streak.since) > giveUpMs) {
        giveUp('failed')
      }
      return streak
    })
  }
  /** The number of items per delivery. It halves when the target finds a batch too large, and then grows by one with each success. */
  let batchSize = batch
  /** Returns true if the target accepted the items. */
  const deliver = async (items: readonly DeliveryItem<Payload>[]): Promise<boolean> => {
    const outcome = await send(items)
    if (outcome.ok) {
      batchSize = Math.min(batch, batchSize + 1)
      handleSuccess(items)
    } else if (outcome.why === '413' && items.length > 1) {
      // The items stay pending, so the next dispatch sends them again at once.
      batchSize = Math.min(batchSize, Math.floor(items.length / 2))
    } else {
      handleFailure(items, outcome)
    }
    if (!outcome.ok && outcome.isFinal && onEnd) {
      giveUp('gone')
    }
    return outcome.ok
  }
  /** Delivers the backlog of a stream that has fallen behind. The backlog consists of the undelivered items before the main cursor. */
  const catchUp = async (lane: string): Promise<void> => {
    const backlog = tracker.state().lanes[lane]!
    const { after } = backlog
    const page = await source.read({ after, lane, limit: pageSize, waitMs: 0, signal })
    // An aborted read may be empty although the backlog is not.
    if (signal.aborted) {
      return
    }
    const items = page.items.filter((item) => isInBacklog(backlog, item))
    // If the backlog grew during the read, the page may not include the new items. The next read will return them.
    if (items.length === 0 && tracker.state().lanes[lane]!.waiting === backlog.waiting) {
      // An empty page with a new cursor is not the end of the stream, because a source can scan many items without finding a match.
      if (page.items.length > 0 || page.cursor === after) {
        tracker.markCaughtUp(lane)
      } else {
        tracker.advanceLane(lane, page.cursor)
      }
    }
    while (items.length > 0 && !signal.aborted && !isTargetThrottled(tracker.state(), currentTime())) {
      if (!(await deliver(items.splice(0, batchSize)))) {
        return
      }
    }
  }

  /** Selects the next batch of items that can be sent now, in recording order. It skips streams that have a delivery in flight. */
  const selectNextBatch = (): readonly DeliveryItem<Payload>[] => {
    const now = currentTime()
    const state = tracker.state()
    const selected: DeliveryItem<Payload>[] = []
    const blockedLanes = new Set(busyLanes.keys())
    for (const item of tracker.pending.keys()) {
      const { lane } = item
      if (blockedLanes.has(lane)) {
        continue
      }
      const waitingLane = state.lanes[lane]
      const isReady = waitingLane ? waitingLane.waiting === 0 && waitingLane.retryAt <= now : !hasTooManyDelayedStreams(state)
      const firstLane = selected[0]?.lane ?? lane
      const canJoinBatch = lane === firstLane || !(isolatedLanes.has(lane) || isolatedLanes.has(firstLane))
      if (isReady && canJoinBatch) {
        selected.push(item)
      } else {
        blockedLanes.add(lane)
      }
      if (selected.length === batchSize) {
        break
      }
    }
    return selected
  }
  let readCapacity = Promise.withResolvers<void>()
  const occupyLanes = (lanes: ReadonlySet<string>, work: Promise<unknown>): void => {
    const releaseWhenDone = async (): Promise<void> => {
      await work
      for (const lane of lanes) {
        busyLanes.delete(lane)
      }
      dispatch()
      // Nothing else is in flight, so there is no further change to wait for.
      if (busyLanes.size === 0) {
        stateWriter.skipDelay()
      }
    }
    const done = releaseWhenDone().catch(fatalError.reject)
    for (const lane of lanes) {
      busyLanes.set(lane, done)
    }
  }
  const dispatch = (): void => {
    const now = currentTime()
    if (signal.aborted || isTargetThrottled(tracker.state(), now)) {
      return
    }
    const waitingLanes = Object.entries(tracker.state().lanes)
    // Retries have priority, but may use only half of the concurrency slots, so that hanging retries cannot block new deliveries.
    let retrySlots = maxConcurrentLanes / 2 - waitingLanes.filter(([lane]) => busyLanes.has(lane)).length
    for (const [lane, waitingLane] of waitingLanes) {
      if (retrySlots <= 0 || busyLanes.size >= maxConcurrentLanes) {
        break
      }
      if (waitingLane.waiting === 0 || waitingLane.retryAt > now || busyLanes.has(lane)) {
        continue
      }
      retrySlots -= 1
      occupyLanes(new Set([lane]), catchUp(lane))
    }
    while (busyLanes.size < maxConcurrentLanes) {
      const items = selectNextBatch()
      if (items.length === 0) {
        break
      }
      occupyLanes(new Set(items.map(({ lane }) => lane)), deliver(items))
    }
    const hasReadEnough = tracker.pending.size >= pageSize || tracker.pendingBytes() >= maxPendingBytes
    if (!hasReadEnough && !hasTooManyDelayedStreams(tracker.state())) {
      readCapacity.resolve()
    }
  }

  const runReadLoop = async (): Promise<void> => {
    while (!signal.aborted) {
      const { items, cursor } = await source.read({ after: tracker.readCursor(), limit: pageSize, waitMs: 10_000, signal })
      if (signal.aborted) {
        return
      }
      tracker.add(items, cursor)
      readCapacity = Promise.withResolvers()
      dispatch()
      await readCapacity.promise
    }
  }
  const runTimerLoop = async (): Promise<void> => {
    let previousOldestLane: string | undefined
    for (let tick = 1; !signal.aborted; tick += 1) {
      await pauseFor(Math.min(tickIntervalMs, retryDelays.first), signal)
      dispatch()
      if (tick % (maxSaveIntervalMs / tickIntervalMs) > 0) {
        continue
      }
      // If one slow stream has held back the main cursor since the previous check, move its pending items to a backlog, so that the other
      // streams can continue.
      if (previousOldestLane !== undefined && previousOldestLane === tracker.oldestLane() && busyLanes.has(previousOldestLane)) {
        tracker.deferOldestLane(currentTime())
      }
      previousOldestLane = tracker.oldestLane()
      if (busyLanes.size > 0) {
        stateWriter.save(tracker.state())
      }
    }
    readCapacity.resolve()
  }
  try {
    const finished = Promise.all([runReadLoop(), runTimerLoop()]).then(() => Promise.all(busyLanes.values()))
    await Promise.race([finished, fatalError.promise])
  } finally {
    controller.abort()
    await stateWriter.drain()
    await onEndResult
  }
  return tracker.state()
}

const currentTime = (): string => new Date().toISOString()
