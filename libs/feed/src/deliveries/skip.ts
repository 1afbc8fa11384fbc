import type { RecordedEvent } from '#store'
import { getStreamsWithBacklog, createStreamRetryState, type DeliveryState } from './delivery-state.js'

/** The event to skip, usually one that the target keeps rejecting. All earlier events in its stream are skipped too. */
interface SkippedEvent extends Pick<RecordedEvent, 'stream' | 'revision' | 'position'> {
  readonly cursor: string
}

interface SkipOptions {
  /** Resolves a cursor to a log position. Returns undefined if the event is not in the ledger. */
  readonly locate: (cursor: string) => Promise<bigint | undefined>
  /** Reads the deliverable events after a position, in recording order. */
  readonly after: (position: bigint) => AsyncIterable<Pick<RecordedEvent, 'stream' | 'revision' | 'position'>>
  /** Reads the deliverable events that follow the skipped event in its stream. */
  readonly rest: () => AsyncIterable<Pick<RecordedEvent, 'revision'>>
  /** The current time in RFC 3339 format. */
  readonly now: string
}

/**
 * The maximum number of other streams that may have undelivered events before a skipped event. Each of those streams needs its own stored
 * cursor, so that its events are still delivered.
 */
export const maxStreamsDeferredPerSkip = 200

/**
 * `lost` means that the target's saved cursor cannot be resolved. `too-far` means that too many other streams have undelivered events
 * before the skipped event.
 */
export type SkipFailureReason = 'lost' | 'too-far'

/**
 * Skips the delivery of an event. If the event is ahead of the target's cursor, the cursor moves to that event. Any events from other
 * streams that the cursor passes are added to those streams' backlogs, so they are still delivered.
 * @returns The new state, or the same object if the event is no longer pending.
 */
export const skipDelivery = async (
  state: DeliveryState,
  skipped: SkippedEvent,
  options: SkipOptions,
): Promise<DeliveryState | SkipFailureReason> => {
  const { locate, after, rest, now } = options
  const { stream, revision, position, cursor } = skipped
  const currentPosition = await locate(state.place)
  if (currentPosition === undefined) {
    return 'lost'
  }
  const isAhead = position > currentPosition
  const lanes = new Map(Object.entries(getStreamsWithBacklog(state)))
  if (isAhead) {
    const maxLanes = lanes.size + maxStreamsDeferredPerSkip + 1
    for await (const event of after(currentPosition)) {
      if (event.position > position) {
        break
      }
      const lane = lanes.get(event.stream) ?? createStreamRetryState(state.place, now)
      if (event.revision > lane.upTo) {
        lanes.set(event.stream, { ...lane, upTo: event.revision, waiting: lane.waiting + 1 })
      }
      if (lanes.size > maxLanes) {
        return 'too-far'
      }
    }
  }
  const lane = lanes.get(stream)
  if (!lane || ((await locate(lane.after)) ?? -1n) >= position) {
    return state
  }
  let remaining = 0
  if (lane.upTo > revision) {
    for await (const event of rest()) {
      if (event.revision > lane.upTo) {
        break
      }
      remaining += 1
    }
  }
  if (remaining > 0) {
    lanes.set(stream, { ...createStreamRetryState(cursor, now), upTo: lane.upTo, waiting: remaining })
  } else {
    lanes.delete(stream)
  }
  return { ...state, place: isAhead ? cursor : state.place, lanes: Object.fromEntries(lanes) }
}
