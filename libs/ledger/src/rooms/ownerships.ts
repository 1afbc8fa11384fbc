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

/** Returns the owner trail entry of each fact. */
export type TrailEntrySource = (facts: readonly RecordedFact[]) => Promise<readonly OwnerTrailEntry[]>

/** Builds owner trail entries directly from the facts, so that an audit does not depend on the projection. */
const convertFacts: TrailEntrySource = async (facts) => facts.map(toOwnerTrailEntry)

export interface OwnerTrailOptions {
  readonly at?: string | undefined
  /** The index of the segment to start with. Default: 0. */
  readonly firstSegment?: number
  readonly readEntries?: TrailEntrySource
}

/** Yields the items of a room's owner trail in chronological order, one segment at a time. It skips segments without an owner change. */
export async function* readOwnerships(
  timeline: RoomTimeline,
  { at, firstSegment = 0, readEntries }: OwnerTrailOptions = {},
): AsyncGenerator<readonly OwnerTrailItem[]> {
  const { segments } = timeline
  const lastSegment = at === undefined ? segments.length - 1 : findNextWithOwnerships(timeline, findSegmentAt(segments, at))
  for (let index = firstSegment; index <= lastSegment; index += 1) {
    if (segments[index]!.hasOwnerships) {
      yield getOwnerTrailAsOf(await readSegmentOwnerships(timeline, index, at, readEntries), at)
    }
  }
}

/** Returns the part of the owner trail around the given time. It includes every ownership that may have been in effect at that time. */
export const readOwnershipsAroundTime = async (timeline: RoomTimeline, at: string): Promise<readonly OwnerTrailItem[]> => {
  const { segments } = timeline
  const index = findSegmentAt(segments, at)
  const previous = segments.findLastIndex((segment, earlier) => earlier < index && segment.hasOwnerships)
  const items: (readonly OwnerTrailItem[])[] = []
  for (const nearby of new Set([previous, index, findNextWithOwnerships(timeline, index)])) {
    if (segments[nearby]?.hasOwnerships) {
      items.push(await readSegmentOwnerships(timeline, nearby, undefined))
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

/**
 * Returns the index of the next segment in which an ownership begins, or `index` if there is none. Queries need that segment because an
 * ownership with an uncertain start may have begun earlier. For example, an owner who was discovered at 10:05 may have taken over at 10:01.
 */
const findNextWithOwnerships = ({ segments }: RoomTimeline, index: number): number => {
  const next = segments.findIndex((segment, later) => later > index && segment.hasOwnerships)
  return Math.max(index, next)
}

const readSegmentOwnerships = async (
  { roomId, segments, reader }: RoomTimeline,
  index: number,
  at: string | undefined,
  readEntries = convertFacts,
): Promise<readonly OwnerTrailItem[]> => {
  await yieldIfBusy()
  const segment = segments[index]!
  // The cached items are valid for this query only if there is no `at` time, or if the whole segment precedes that time.
  const nextStart = segments[index + 1]?.snapshot.start
  const isCacheable = at === undefined || (nextStart !== undefined && nextStart <= at)
  const build = async (): Promise<readonly OwnerTrailItem[]> => {
    const entries = await readEntries(await reader.readOwnerFacts(roomId, segment))
    await yieldIfBusy()
    return buildOwnershipPeriods(segment.snapshot, entries, at)
  }
  const ownerships = await (isCacheable ? getOrBuildOwnerships(segment, build) : build())
  return updateOwnershipsFromLaterSegments(segments, index, ownerships, at)
}
