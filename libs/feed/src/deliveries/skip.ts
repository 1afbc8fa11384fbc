import type { RecordedEvent } from '#store'
import { getLanesWithBacklog, createWaitingLane, type DeliveryState } from './delivery-state.js'

/** An event that is never taken. It is skipped with all earlier ones of its stream. */
interface Skipped extends Pick<RecordedEvent, 'stream' | 'revision' | 'position'> {
  readonly cursor: string
}

interface SkipOptions {
  /** Position of what a cursor names; undefined where the ledger does not hold it. */
  readonly locate: (cursor: string) => Promise<bigint | undefined>
  /** Events to deliver after a position, in recorded order. */
  readonly after: (position: bigint) => AsyncIterable<Pick<RecordedEvent, 'stream' | 'revision' | 'position'>>
  /** Events to deliver in the stream after the skipped one. */
  readonly rest: () => AsyncIterable<Pick<RecordedEvent, 'revision'>>
  /** RFC 3339. */
  readonly now: string
}

/** Other streams that a skip may leave behind: each has a place of its own from then on. */
export const maxStreamsPassedBySkip = 200

/** `lost`: the place is not to be found. `too-far`: too many streams would be passed. */
export type SkipFailureReason = 'lost' | 'too-far'

/**
 * Skips an event. If it is ahead of the place, the place moves to it, and the events of other streams in between wait.
 * @returns the same standing where the event is not to be delivered any more
 */
export const skipDelivery = async (
  standing: DeliveryState,
  skipped: Skipped,
  options: SkipOptions,
): Promise<DeliveryState | SkipFailureReason> => {
  const { locate, after, rest, now } = options
  const { stream, revision, position, cursor } = skipped
  const place = await locate(standing.place)
  if (place === undefined) {
    return 'lost'
  }
  const isAhead = position > place
  const lanes = new Map(Object.entries(getLanesWithBacklog(standing)))
  if (isAhead) {
    const max = lanes.size + maxStreamsPassedBySkip + 1
    for await (const event of after(place)) {
      if (event.position > position) {
        break
      }
      const lane = lanes.get(event.stream) ?? createWaitingLane(standing.place, now)
      if (event.revision > lane.upTo) {
        lanes.set(event.stream, { ...lane, upTo: event.revision, waiting: lane.waiting + 1 })
      }
      if (lanes.size > max) {
        return 'too-far'
      }
    }
  }
  const lane = lanes.get(stream)
  if (!lane || ((await locate(lane.after)) ?? -1n) >= position) {
    return standing
  }
  let left = 0
  if (lane.upTo > revision) {
    for await (const event of rest()) {
      if (event.revision > lane.upTo) {
        break
      }
      left += 1
    }
  }
  if (left > 0) {
    lanes.set(stream, { ...createWaitingLane(cursor, now), upTo: lane.upTo, waiting: left })
  } else {
    lanes.delete(stream)
  }
  return { ...standing, place: isAhead ? cursor : standing.place, lanes: Object.fromEntries(lanes) }
}
