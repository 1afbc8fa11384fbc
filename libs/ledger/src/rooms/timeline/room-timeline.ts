import { matchesOccurredAtFilter, type PointInTimeFilter, type RoomState } from '#room'
import type { OperationIndex } from './operation-index.js'
import { filterSegments, type SegmentSource } from './segment-builder.js'

/** A room's timeline at one revision of its stream. Queries read it one segment at a time. */
export interface RoomTimeline extends SegmentSource {
  /** The room's current state, possibly without its older history. */
  readonly room: RoomState
  /** The revision of the last event in the timeline. */
  readonly revision: number
  /** The index of the room's operations. Newer versions of the timeline share this index, so it may refer to later revisions. */
  readonly operations: OperationIndex
}

/** Returns the timeline without the events that were recorded after `knownAt`. */
export const getTimelineKnownAt = async (timeline: RoomTimeline, knownAt: string | undefined): Promise<RoomTimeline> => {
  if (knownAt === undefined) {
    return timeline
  }
  const segments = await filterSegments(timeline, {
    includes: ({ metadata }) => metadata.recordedAt <= knownAt,
    includesAll: ({ lastRecordedAt }) => lastRecordedAt <= knownAt,
    includesAny: ({ firstRecordedAt }) => firstRecordedAt <= knownAt,
  })
  return { ...timeline, segments }
}

/** Returns the timeline without the events after `lastRevision`. */
export const getTimelineAtRevision = async (timeline: RoomTimeline, lastRevision: number): Promise<RoomTimeline> => {
  const segments = await filterSegments(timeline, {
    includes: ({ revision }) => revision <= lastRevision,
    includesAll: ({ revisions }) => (revisions.at(-1) ?? -1) <= lastRevision,
    includesAny: ({ revisions }) => (revisions[0] ?? Infinity) <= lastRevision,
  })
  return { ...timeline, segments }
}

/** Returns true if at least one fact in the timeline had occurred by the given time. */
export const hasFactsAsOf = ({ segments }: RoomTimeline, { at }: Pick<PointInTimeFilter, 'at'>): boolean => {
  const { firstFactAt } = segments[0]!
  return firstFactAt !== undefined && matchesOccurredAtFilter(firstFactAt, { at })
}

/** Returns the index of the segment that contains an event, or -1 if the timeline does not include that event. */
export const findSegmentOfRevision = ({ segments }: RoomTimeline, revision: number): number =>
  segments.findIndex(({ revisions }) => revisions[0]! <= revision && revision <= revisions.at(-1)! && revisions.includes(revision))

/**
 * True if the timeline includes the vendor's rejection of an operation. A callback that is linked to that operation has then reported
 * someone else's action. The operation index alone cannot tell, because it also has the events after `knownAt`.
 */
export const hasVendorRejection = (timeline: RoomTimeline, operationId: string | undefined): boolean => {
  const revision = timeline.operations.get(operationId ?? '')?.vendorRejectionRevision
  return revision !== undefined && findSegmentOfRevision(timeline, revision) >= 0
}
