/**
 * Runs historical queries by reading the events of only one timeline segment. For the other segments, only their summaries are used.
 * Each function returns the same result as replaying the room's full history. `index` is the position of the segment in `segments`.
 */
import type { RecordedFact } from '../../events/events.js'
import { readHistory, type HistoryEntry, type HistoryProjectionEntry } from '../history.js'
import { buildTrailItems, type OwnerTrailEntry, type OwnerTrailItem } from '../owner-trail.js'
import {
  beganBeforeSegment,
  buildSegmentTimeline,
  toTimelineEntryForOwnerTrail,
  type SegmentSnapshot,
  type TimelineSegment,
} from './segment.js'
import { applyUncertainty, matchesOccurredAtFilter, type RoomStateAsOf } from '../../state/as-of.js'
import { evolveRoomLife } from '../../state/evolve-life.js'
import { findLastRecordedFact } from '../../state/fold.js'
import { groupByRoomLife } from '../../state/life-spans.js'
import { initialRoomState } from '../../state/room-state.js'
import { buildRoomTimeline, withPlausibleTime } from '../../time/timeline.js'

type Segments = readonly TimelineSegment[]

/** Uses binary search to find the index of the segment that contains a time. */
export const findSegmentAt = (segments: Segments, time: string): number => {
  let low = 0
  let high = segments.length - 1
  while (low < high) {
    const middle = (low + high + 1) >> 1
    if (segments[middle]!.snapshot.start <= time) {
      low = middle
    } else {
      high = middle - 1
    }
  }
  return low
}

/** Caches the result of `getLowestRevisionsFrom` for each version of a timeline, because one page of results may need it many times. */
const lowestRevisionsCache = new WeakMap<Segments, readonly number[]>()

/** Returns an array whose element `i` is the minimum of `lowestRevisions.ofAnyFact` over segment `i` and all later segments. */
const getLowestRevisionsFrom = (segments: Segments): readonly number[] => {
  const cached = lowestRevisionsCache.get(segments)
  if (cached) {
    return cached
  }
  const lowest = segments.map(({ lowestRevisions }) => lowestRevisions.ofAnyFact)
  for (let index = lowest.length - 2; index >= 0; index -= 1) {
    lowest[index] = Math.min(lowest[index]!, lowest[index + 1]!)
  }
  lowestRevisionsCache.set(segments, lowest)
  return lowest
}

/**
 * Returns the later segments that are needed to detect late arrivals in this segment. A later segment qualifies if it continues the same
 * broadcast and contains a fact that was recorded before an event of this segment. The result is usually empty.
 */
const findOverlappingSegments = (segments: Segments, index: number): Segments => {
  const highestRevision = segments[index]!.revisions.at(-1) ?? -1
  const life = segments[index + 1]?.snapshot.lifecycle.life
  const overlapping: TimelineSegment[] = []
  const lowestRevisionFrom = getLowestRevisionsFrom(segments)
  for (let next = index + 1; next < segments.length && lowestRevisionFrom[next]! < highestRevision; next += 1) {
    const segment = segments[next]!
    if (segment.snapshot.lifecycle.life === life && segment.lowestRevisions.ofAnyFact < highestRevision) {
      overlapping.push(segment)
    }
  }
  return overlapping
}

/** Builds the history entries of a segment from its projection entries. */
export const readSegmentHistory = (
  segments: Segments,
  index: number,
  entries: readonly HistoryProjectionEntry[],
  at: string | undefined,
): readonly HistoryEntry[] => {
  let ofAnyFact = Infinity
  const byField = new Map<string, number>()
  for (const { lowestRevisions } of findOverlappingSegments(segments, index)) {
    ofAnyFact = Math.min(ofAnyFact, lowestRevisions.ofAnyFact)
    for (const [field, revision] of lowestRevisions.byField) {
      byField.set(field, Math.min(byField.get(field) ?? Infinity, revision))
    }
  }
  const { lifecycle, values } = segments[index]!.snapshot
  return readHistory(entries, { at }, { lifecycle, values, laterFacts: { ofAnyFact, byField } })
}

/**
 * Builds the ownership periods that begin in a segment, ignoring later segments. Pass the result to
 * `updateOwnershipsFromLaterSegments`.
 * @param at If set, owner changes after this time are ignored when computing each item's `late` flag.
 */
export const buildOwnershipPeriods = (
  snapshot: SegmentSnapshot,
  entries: readonly OwnerTrailEntry[],
  at: string | undefined,
): readonly OwnerTrailItem[] => {
  const placed = buildRoomTimeline(entries.map(withPlausibleTime), (entry) => entry, snapshot.lifecycle)
  const lives = groupByRoomLife([...snapshot.earlierFacts.map(toTimelineEntryForOwnerTrail), ...placed])
  return buildTrailItems(lives, at).filter((item) => !beganBeforeSegment(snapshot, item))
}

/**
 * Updates a segment's ownership periods with information from later segments: when the last period ended, and which changes arrived late.
 */
export const updateOwnershipsFromLaterSegments = (
  segments: Segments,
  index: number,
  ownerships: readonly OwnerTrailItem[],
  at: string | undefined,
): readonly OwnerTrailItem[] => {
  const continuedLife = segments[index + 1]?.snapshot.lifecycle.life
  const lowestLaterRevision = findOverlappingSegments(segments, index)
    .flatMap(({ firstRecordedOwnerChanges }) => firstRecordedOwnerChanges)
    .filter((change) => matchesOccurredAtFilter(change.at, { at }))
    .reduce((lowest, { revision }) => Math.min(lowest, revision), Infinity)
  return ownerships.map((item) => {
    if (item.life !== continuedLife) {
      return item
    }
    const late = item.late || (item.link !== 'inferred' && lowestLaterRevision < item.revision)
    const end = item === ownerships.at(-1) ? findOwnershipEnd(segments, index) : undefined
    return end || late !== item.late ? { ...item, ...end, late } : item
  })
}

const findOwnershipEnd = (segments: Segments, index: number): TimelineSegment['previousOwnerEnd'] => {
  for (let next = index + 1; next < segments.length; next += 1) {
    const { previousOwnerEnd } = segments[next]!
    if (previousOwnerEnd) {
      return previousOwnerEnd
    }
  }
  return undefined
}

/**
 * Reconstructs the room from the facts of the segment that contains `at`, or of the last segment if `at` is undefined. The state has no
 * operations, and its `facts` are only those of this segment.
 */
export const getRoomStateInSegment = (
  segments: Segments,
  index: number,
  facts: readonly RecordedFact[],
  at: string | undefined,
): RoomStateAsOf => {
  const { snapshot } = segments[index]!
  const placed = buildSegmentTimeline(snapshot, facts)
  const occurred = placed.filter((entry) => matchesOccurredAtFilter(entry.at, { at }))
  const occurredFacts = occurred.map(({ fact }) => fact)
  const state = {
    ...initialRoomState,
    facts: occurredFacts,
    life: occurred.reduce(evolveRoomLife, snapshot.life),
    ...findLastRecordedFact(occurredFacts, snapshot.lastRecordedFact),
  }
  if (at === undefined) {
    return { state, uncertain: [] }
  }
  const periods = segments
    .slice(index)
    .filter(({ uncertainPeriods }) => uncertainPeriods.length > 0)
    .flatMap(({ uncertainPeriods }) => uncertainPeriods)
  return applyUncertainty(state, groupByRoomLife([...snapshot.earlierFacts, ...placed]), periods, at)
}
