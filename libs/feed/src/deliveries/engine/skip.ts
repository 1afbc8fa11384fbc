import type { RecordedEvent } from '#store'
import { getStreamsWithBacklog, createStreamRetryState, type DeliveryState } from './delivery-state.js'
import { addToBacklog, isBacklogEmpty, isInBacklog, clearBacklogIfLastItem, toLanePosition } from './lanes.js'

/**
 * The event to skip, usually one that the target keeps rejecting. Earlier undelivered events for the same room or stream are skipped too.
 */
interface SkippedEvent extends Pick<RecordedEvent, 'stream' | 'revision' | 'position'> {
  readonly cursor: string
}

interface SkipOptions {
  /** Resolves a cursor to a log position. Returns undefined if the event is not in the ledger. */
  readonly locate: (cursor: string) => Promise<bigint | undefined>
  /** Reads the deliverable events after a position, in recording order. */
  readonly after: (position: bigint) => AsyncIterable<Pick<RecordedEvent, 'stream' | 'revision' | 'position'>>
  /** Reads the deliverable events that follow the skipped event in the same delivery queue (lane). */
  readonly rest: () => AsyncIterable<Pick<RecordedEvent, 'stream' | 'revision'>>
  /** The current time in RFC 3339 format. */
  readonly now: string
}

/**
 * A skip is rejected if it would create a backlog for more than this many other streams. A stream gets a backlog if it has undelivered
 * events that precede the skipped event. Each backlog needs its own stored cursor, so that its events are still delivered.
 */
export const maxPendingStreamsWhenSkipping = 200

/**
 * `lost` means that the target's saved cursor cannot be resolved. `too-far` means that too many other streams have undelivered events
 * before the skipped event.
 */
export type SkipFailureReason = 'lost' | 'too-far'

/**
 * Skips the delivery of an event. If the event is ahead of the target's cursor, the cursor moves to that event. If this moves the cursor
 * past undelivered events from other streams, those events are added to their streams' backlogs, so they are still delivered.
 * @returns The new state, or the same object if the event is no longer pending.
 */
export const skipDelivery = async (
  state: DeliveryState,
  skipped: SkippedEvent,
  options: SkipOptions,
): Promise<DeliveryState | SkipFailureReason> => {
  const { locate, after, rest, now } = options
  const { position, cursor } = skipped
  const skippedItem = toLanePosition(skipped)
  const currentPosition = await locate(state.place)
  if (currentPosition === undefined) {
    return 'lost'
  }
  const isAhead = position > currentPosition
  const lanes = new Map(Object.entries(getStreamsWithBacklog(state)))
  if (isAhead) {
    const maxLanes = lanes.size + maxPendingStreamsWhenSkipping + 1
    for await (const event of after(currentPosition)) {
      if (event.position > position) {
        break
      }
      const item = toLanePosition(event)
      const lane = lanes.get(item.lane) ?? createStreamRetryState(state.place, now)
      if (!isInBacklog(lane, item)) {
        lanes.set(item.lane, addToBacklog(lane, item))
      }
      if (lanes.size > maxLanes) {
        return 'too-far'
      }
    }
  }
  const lane = lanes.get(skippedItem.lane)
  if (!lane || ((await locate(lane.after)) ?? -1n) >= position) {
    return state
  }
  let remainder = createStreamRetryState(cursor, now)
  let unread = clearBacklogIfLastItem(lane, skippedItem)
  for await (const event of isBacklogEmpty(unread) ? [] : rest()) {
    const item = toLanePosition(event)
    if (isInBacklog(unread, item)) {
      remainder = addToBacklog(remainder, item)
    }
    unread = clearBacklogIfLastItem(unread, item)
    if (isBacklogEmpty(unread)) {
      break
    }
  }
  if (remainder.waiting > 0) {
    lanes.set(skippedItem.lane, remainder)
  } else {
    lanes.delete(skippedItem.lane)
  }
  return { ...state, place: isAhead ? cursor : state.place, lanes: Object.fromEntries(lanes) }
}
