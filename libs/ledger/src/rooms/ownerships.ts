/**
 * Reads a room's owner trail from its timeline. A timeline is a chronological array of segments, so that a query of a long history loads
 * only some of its facts. An ownership belongs to the segment in which it begins, and can last through any number of later segments.
 */
import { yieldIfBusy } from '#async'
import {
  buildOwnershipPeriods,
  updateOwnershipsFromLaterSegments,
  findOwnerInTrail,
  findSegmentAt,
  getOwnerTrailAsOf,
  buildSegmentTimeline,
  toOwnerTrailEntry,
  type OwnerLookupResult,
  type OwnerTrailEntry,
  type OwnerTrailItem,
  type RecordedFact,
} from '#room'
import type { RoomTimeline } from './timeline/room-timeline.js'
import { getOrBuildOwnerships } from './timeline/segment-ownerships.js'

type Segments = RoomTimeline['segments']

/** Returns the owner trail entry of each fact. */
export type TrailEntrySource = (facts: readonly RecordedFact[]) => Promise<readonly OwnerTrailEntry[]>

/** Builds owner trail entries directly from the facts, so that an audit does not depend on the projection. */
const convertFacts: TrailEntrySource = async (facts) => facts.map(toOwnerTrailEntry)

export interface OwnerTrailOptions {
  readonly at?: string | undefined
  /** The index of the segment to start with. Default: 0. */
  readonly firstSegment?: number
  readonly readEntries?: TrailEntrySource | undefined
}

/** Yields the items of a room's owner trail in chronological order, one segment at a time. It skips segments in which no ownership begins. */
export async function* readOwnerships(
  timeline: RoomTimeline,
  { at, firstSegment = 0, readEntries }: OwnerTrailOptions = {},
): AsyncGenerator<readonly OwnerTrailItem[]> {
  const { segments } = timeline
  const lastIndex = at === undefined ? segments.length - 1 : findLastSegmentNeededAt(segments, at)
  for (let segmentIndex = firstSegment; segmentIndex <= lastIndex; segmentIndex += 1) {
    if (segments[segmentIndex]!.hasOwnerships) {
      yield getOwnerTrailAsOf(await readSegmentOwnerships(timeline, segmentIndex, { at, readEntries }), at)
    }
  }
}

/** Returns the part of the owner trail around the given time. It includes every ownership that may have been in effect at that time. */
export const readOwnershipsAroundTime = async (timeline: RoomTimeline, at: string): Promise<readonly OwnerTrailItem[]> => {
  const { segments } = timeline
  const currentIndex = findSegmentAt(segments, at)
  const nearbyIndexes = [findPreviousWithOwnerships(segments, currentIndex), currentIndex, findNextWithOwnerships(segments, currentIndex)]
  const items: (readonly OwnerTrailItem[])[] = []
  for (const segmentIndex of nearbyIndexes) {
    if (segmentIndex !== undefined && segments[segmentIndex]!.hasOwnerships) {
      items.push(await readSegmentOwnerships(timeline, segmentIndex))
    }
  }
  return items.flat()
}

/** Determines who owned a room at `at`. */
export const readOwnerAt = async (timeline: RoomTimeline, at: string): Promise<OwnerLookupResult> => {
  const { roomId, segments, reader } = timeline
  const segment = segments[findSegmentAt(segments, at)]!
  const items = await readOwnershipsAroundTime(timeline, at)
  const { facts } = await reader.readSegment(roomId, segment)
  return findOwnerInTrail(items, [...segment.snapshot.earlierFacts, ...buildSegmentTimeline(segment.snapshot, facts)], at)
}

/** Returns the index of the last earlier segment in which an ownership begins. That ownership may still last in the given segment. */
const findPreviousWithOwnerships = (segments: Segments, segmentIndex: number): number | undefined => {
  const previousIndex = segments.findLastIndex((segment, index) => index < segmentIndex && segment.hasOwnerships)
  return previousIndex === -1 ? undefined : previousIndex
}

/**
 * Returns the index of the first later segment in which an ownership begins. If its start is uncertain, that ownership may have begun in the
 * given segment. For example, an owner who was discovered at 10:05 may have taken over at 10:01.
 */
const findNextWithOwnerships = (segments: Segments, segmentIndex: number): number | undefined => {
  const nextIndex = segments.findIndex((segment, index) => index > segmentIndex && segment.hasOwnerships)
  return nextIndex === -1 ? undefined : nextIndex
}

/** Returns the index of the last segment with an ownership that may have begun by `at`. */
const findLastSegmentNeededAt = (segments: Segments, at: string): number => {
  const currentIndex = findSegmentAt(segments, at)
  return findNextWithOwnerships(segments, currentIndex) ?? currentIndex
}

/** Returns the ownerships that begin in one segment. The last one gets its end from the later segments. */
const readSegmentOwnerships = async (
  { roomId, segments, reader }: RoomTimeline,
  segmentIndex: number,
  { at, readEntries = convertFacts }: Pick<OwnerTrailOptions, 'at' | 'readEntries'> = {},
): Promise<readonly OwnerTrailItem[]> => {
  await yieldIfBusy()
  const segment = segments[segmentIndex]!
  const segmentEnd = segments[segmentIndex + 1]?.snapshot.start
  // The cached items are valid for this query only if there is no `at` time, or if the whole segment precedes that time.
  const isCacheable = at === undefined || (segmentEnd !== undefined && segmentEnd <= at)
  const build = async (): Promise<readonly OwnerTrailItem[]> => {
    const entries = await readEntries(await reader.readOwnerFacts(roomId, segment))
    await yieldIfBusy()
    return buildOwnershipPeriods(segment.snapshot, entries, at)
  }
  const ownerships = await (isCacheable ? getOrBuildOwnerships(segment, build) : build())
  return updateOwnershipsFromLaterSegments(segments, segmentIndex, ownerships, at)
}
