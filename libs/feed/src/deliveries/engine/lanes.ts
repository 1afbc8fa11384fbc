/**
 * A lane is a queue whose items are delivered in order. Each lane is named after a stream. To preserve order within a room, the room's
 * main stream and its on-air stream share one lane. The two streams have separate revision numbers, so the lane tracks the last backlog
 * revision of each stream.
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

/** Marks a stream's backlog as empty if the given item is the last one in that backlog, or comes after it. */
export const clearBacklogIfLastItem = (state: StreamRetryState, item: LanePosition): StreamRetryState =>
  item.revision >= getBacklogEnd(state, item) ? setBacklogEnd(state, item, -1) : state

export const isBacklogEmpty = ({ upTo, onAirUpTo = -1 }: StreamRetryState): boolean => upTo < 0 && onAirUpTo < 0
