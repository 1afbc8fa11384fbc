import {
  buildOperations,
  findSegmentAt,
  foldOperations,
  getOpenOperations,
  getRoomStateInSegment,
  matchesKnownAtFilter,
  matchesOccurredAtFilter,
  type Operation,
  type PointInTimeFilter,
  type RoomEvent,
  type RoomState,
  type RoomStateAsOf,
  type TimelineSegment,
} from '#room'
import type { IndexedOperation } from './timeline/operation-index.js'
import { getTimelineKnownAt, type RoomTimeline } from './timeline/room-timeline.js'
import { toSegmentEvents } from './timeline/segment-reader.js'

/**
 * Reconstructs a room at a point in time from one segment of its timeline. The state has only the facts and operations that the room's API
 * representation needs.
 */
export const readRoomAsOf = async (timeline: RoomTimeline, asOf: PointInTimeFilter): Promise<RoomStateAsOf> => {
  const { at, knownAt } = asOf
  const { roomId, room, reader } = timeline
  if (at === undefined && knownAt === undefined) {
    return { state: room, uncertain: [] }
  }
  const { segments } = await getTimelineKnownAt(timeline, knownAt)
  const index = at === undefined ? segments.length - 1 : findSegmentAt(segments, at)
  const { facts } = await reader.readSegment(roomId, segments[index]!)
  const { state, uncertain } = getRoomStateInSegment(segments, index, facts, at)
  const operations = await readOperationsAsOf(timeline, segments[index]!, state, asOf)
  return { state: { ...state, operations, ...(room.erasures !== undefined && { erasures: room.erasures }) }, uncertain }
}

/**
 * Rebuilds the operations that may have been open at the given time, and those that destroyed the room.
 * @param state the room at that time, folded from `segment`
 */
const readOperationsAsOf = async (
  timeline: RoomTimeline,
  segment: TimelineSegment,
  state: RoomState,
  asOf: PointInTimeFilter,
): Promise<readonly Operation[]> => {
  const time = [asOf.at, asOf.knownAt].filter((filter) => filter !== undefined).toSorted()[0]!
  const timeMs = Date.parse(time)
  const destroyFacts = state.facts.filter(({ id }) => state.life?.destroyedBy.includes(id))
  const requiredIds = new Set([
    ...getOpenOperations(timeline.room).map(({ operationId }) => operationId),
    ...destroyFacts.map(({ metadata }) => metadata.operationId),
  ])
  const candidates = timeline.operations.filter(
    ({ operationId, requestedAt, settledAtMs }) => (timeMs < settledAtMs && requestedAt <= time) || requiredIds.has(operationId),
  )
  if (candidates.length === 0) {
    return []
  }

  const { facts, calls } = toSegmentEvents(await readOperationEvents(timeline, candidates))
  const isVisible = ({ metadata }: RoomEvent): boolean =>
    matchesKnownAtFilter(metadata.recordedAt, asOf) && matchesOccurredAtFilter(metadata.occurredAt, asOf)
  // A `RoomCreated` event may take effect later than its timestamp. For facts in this segment, rely on the room's state instead of the
  // timestamps.
  const segmentRevisions = new Set(segment.revisions)
  const occurredRevisions = new Set(state.facts.map(({ revision }) => revision))
  const visibleFacts = facts.filter((fact) =>
    segmentRevisions.has(fact.revision) ? occurredRevisions.has(fact.revision) : isVisible(fact),
  )
  const candidateIds = new Set(candidates.map(({ operationId }) => operationId))
  return foldOperations(visibleFacts, calls.filter(isVisible)).filter(({ operationId }) => candidateIds.has(operationId))
}

/** Rebuilds a finished operation from the events that belong to it. */
export const readFinishedOperation = async (timeline: RoomTimeline, operationId: string): Promise<Operation | undefined> => {
  const indexed = timeline.operations.get(operationId)
  const events = indexed ? await readOperationEvents(timeline, [indexed]) : []
  return buildOperations(events.toSorted((a, b) => a.revision - b.revision)).find((operation) => operation.operationId === operationId)
}

/** Reads the events that decide the status of the given operations. */
const readOperationEvents = async (
  { roomId, reader, revision: lastRevision }: RoomTimeline,
  operations: readonly IndexedOperation[],
): Promise<readonly RoomEvent[]> => {
  const revisions = operations.flatMap((operation) => operation.revisions).filter((revision) => revision <= lastRevision)
  const ownEvents = await reader.readRevisions(
    roomId,
    revisions.toSorted((a, b) => a - b),
  )
  const eventsByRevision = new Map(ownEvents.map((event) => [event.revision, event]))
  // Whether a reconciliation check confirms an operation depends on all events since the request.
  for (const check of ownEvents.filter(({ type }) => type === 'RoomObserved')) {
    const requestRevision = operations.find(({ operationId }) => operationId === check.metadata.operationId)!.revisions[0]!
    for await (const batch of reader.readRange(roomId, requestRevision, check.revision)) {
      for (const event of batch) {
        eventsByRevision.set(event.revision, event)
      }
    }
  }
  return [...eventsByRevision.values()]
}
