import type { DeliveryItem } from './delivery-source.js'
import {
  isTargetThrottled,
  getStreamsWithBacklog,
  createStreamRetryState,
  type FailureStreak,
  type DeliveryState,
  type StreamRetryState,
} from './delivery-state.js'
import { addToBacklog, isBacklogEmpty, clearBacklogIfLastItem } from './lanes.js'

/**
 * Tracks which items from a source have been delivered. An item stays in memory until it is delivered. If deliveries for the item's stream
 * fall behind, the item is dropped from memory and read again later.
 * @param onChange Called with the new state whenever the state needs to be saved.
 */
export const createDeliveryTracker = <Payload>(initialState: DeliveryState, onChange: (state: DeliveryState) => void) => {
  let state: DeliveryState = { ...initialState, lanes: getStreamsWithBacklog(initialState) }
  let readCursor = initialState.place
  /** The undelivered items in recording order. Each item maps to the cursor that directly precedes it. */
  const pending = new Map<DeliveryItem<Payload>, string>()

  /**
   * Advances the main cursor up to the oldest pending item. If an item's stream has fallen behind, the item is moved to that stream's
   * backlog and read again later.
   */
  const advance = (updatedLanes: DeliveryState['lanes']): void => {
    let lanes = updatedLanes
    for (const item of pending.keys()) {
      const waitingLane = lanes[item.lane]
      if (!waitingLane) {
        break
      }
      pending.delete(item)
      lanes = { ...lanes, [item.lane]: addToBacklog(waitingLane, item) }
    }
    const [place = readCursor] = pending.values()
    if (place === state.place && lanes === state.lanes) {
      return
    }
    state = { ...state, place, lanes }
    onChange(state)
  }
  const withoutLane = (lane: string, lanes = state.lanes): DeliveryState['lanes'] => {
    const { [lane]: _, ...others } = lanes
    return others
  }

  return {
    state: (): DeliveryState => state,
    /** Applies an update that changes only the retry times. The new state is not saved right away. */
    reschedule: (update: (state: DeliveryState) => DeliveryState): void => void (state = update(state)),
    /** Suspends requests until the given time, as the target requested with `Retry-After`. */
    throttleUntil: (until: string): void => {
      if (isTargetThrottled(state, until)) {
        return
      }
      state = { ...state, restsUntil: until }
      onChange(state)
    },
    pending: pending as Pick<typeof pending, 'keys' | 'size'>,
    /** Returns the total size of the pending items. */
    pendingBytes: (): number => pending.keys().reduce((sum, { size }) => sum + size, 0),
    readCursor: (): string => readCursor,
    /** @param cursor Where the next read starts. */
    add: (items: readonly DeliveryItem<Payload>[], cursor: string): void => {
      if (cursor === readCursor) {
        return
      }
      for (const item of items) {
        pending.set(item, readCursor)
        readCursor = item.cursor
      }
      readCursor = cursor
      advance(state.lanes)
    },
    markDelivered: (items: readonly DeliveryItem<Payload>[]): void => {
      let { lanes } = state
      for (const item of items) {
        const { lane, cursor } = item
        const wasInBacklog = !pending.delete(item)
        const waitingLane = lanes[lane]
        if (!waitingLane) {
          continue
        }
        const waiting = Math.max(1, waitingLane.waiting - Number(wasInBacklog))
        const remainder = clearBacklogIfLastItem(waitingLane, item)
        lanes = isBacklogEmpty(remainder)
          ? withoutLane(lane, lanes)
          : { ...lanes, [lane]: { ...remainder, after: cursor, waiting, failures: 0 } }
      }
      advance(lanes)
    },
    /**
     * Records a failed delivery, and marks the item's stream as waiting for a retry.
     * @param addFailure Computes the new failure streak from the stream's previous retry state.
     */
    markFailed: (item: DeliveryItem<Payload>, now: string, addFailure: (previous: StreamRetryState) => FailureStreak): void => {
      const waitingLane = state.lanes[item.lane] ?? createStreamRetryState(pending.get(item)!, now)
      advance({ ...state.lanes, [item.lane]: { ...waitingLane, ...addFailure(waitingLane) } })
    },
    /** Returns the stream name of the oldest pending item. */
    oldestLane: (): string | undefined => pending.keys().next().value?.lane,
    /**
     * Moves the oldest pending item to its stream's backlog, so that the item no longer holds back the main cursor, which all streams
     * share.
     */
    deferOldestLane: (now: string): void => {
      const [oldest] = pending.entries()
      if (oldest) {
        const [item, cursorBeforeItem] = oldest
        advance({ ...state.lanes, [item.lane]: createStreamRetryState(cursorBeforeItem, now) })
      }
    },
    /** Removes a stream's retry state once its backlog has been delivered. */
    markCaughtUp: (lane: string): void => advance(withoutLane(lane)),
    /** Advances the cursor of a stream that is catching up. Call this when a read found no items for that stream. */
    advanceLane: (lane: string, after: string): void => advance({ ...state.lanes, [lane]: { ...state.lanes[lane]!, after } }),
  }
}
