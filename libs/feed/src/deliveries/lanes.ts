/**
 * A lane is a queue whose items are delivered in order. It is named after its stream. A room's on-air events share the lane of the room's
 * stream, so that order is preserved per room. The two streams count their revisions separately, so a backlog has one end for each.
 */
import { onAirStreamPrefix, parseOnAirStreamName, parseRoomStreamName, roomStreamPrefix, toOnAirStreamName, toRoomStreamName } from '#room'
import type { RecordedEvent } from '#store'
import type { StreamRetryState } from './delivery-state.js'

export interface LanePosition {
  readonly lane: string
  /** The item's position in its stream. Later items have higher revisions. */
  readonly revision: number
  /** True if the item is from the room's on-air stream. */
  readonly isOnAir?: boolean
}

export const toLanePosition = ({ stream, revision }: Pick<RecordedEvent, 'stream' | 'revision'>): LanePosition =>
  stream.startsWith(onAirStreamPrefix)
    ? { lane: toRoomStreamName(parseOnAirStreamName(stream)), revision, isOnAir: true }
    : { lane: stream, revision }

export const getStreamsOfLane = (lane: string): readonly string[] =>
  lane.startsWith(roomStreamPrefix) ? [lane, toOnAirStreamName(parseRoomStreamName(lane))] : [lane]

const getBacklogEnd = ({ upTo, onAirUpTo = -1 }: StreamRetryState, { isOnAir }: LanePosition): number => (isOnAir ? onAirUpTo : upTo)

const setBacklogEnd = (state: StreamRetryState, { isOnAir }: LanePosition, end: number): StreamRetryState =>
  isOnAir ? { ...state, onAirUpTo: end } : { ...state, upTo: end }

export const isInBacklog = (state: StreamRetryState, item: LanePosition): boolean => item.revision <= getBacklogEnd(state, item)

export const addToBacklog = (state: StreamRetryState, item: LanePosition): StreamRetryState => ({
  ...setBacklogEnd(state, item, item.revision),
  waiting: state.waiting + 1,
})

/** Clears the end of the backlog in the item's stream if the item has reached that end. */
export const passInBacklog = (state: StreamRetryState, item: LanePosition): StreamRetryState =>
  item.revision >= getBacklogEnd(state, item) ? setBacklogEnd(state, item, -1) : state

export const isBacklogEmpty = ({ upTo, onAirUpTo = -1 }: StreamRetryState): boolean => upTo < 0 && onAirUpTo < 0
