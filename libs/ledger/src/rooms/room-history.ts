import { yieldIfBusy } from '#async'
import type { PageRequest } from '#index'
import { decodeListCursor, encodeListCursor, type JsonObject } from '#store'
import {
  findSegmentAt,
  matchesOccurredAtFilter,
  matchesKnownAtFilter,
  readSegmentHistory,
  type HistoryEntry,
  type HistoryProjectionEntry,
  type RoomEvent,
  type PointInTimeFilter,
} from '#room'
import { encodeRoomPosition } from '../common/envelope.js'
import type { Refusal } from '../common/refusal.js'
import { readProjectedEntries, type ProjectionReader } from './projected-entries.js'
import { getTimelineKnownAt, hasFactsAsOf, type RoomTimeline } from './timeline/room-timeline.js'

/**
 * A query for a page of a room's history. Its cursor holds the revision of the last returned entry in the room's stream, so it stays valid
 * when the projection is rebuilt.
 */
export interface HistoryQuery extends PointInTimeFilter, PageRequest {
  readonly order: 'asc' | 'desc'
  readonly types?: readonly string[] | undefined
  /** Filters by `occurredAt`. `from` is inclusive and `to` is exclusive. Both are RFC 3339, in UTC, with milliseconds. */
  readonly from?: string | undefined
  readonly to?: string | undefined
  /** Includes API requests and their outcomes, in addition to the room's state changes. */
  readonly includeOperations: boolean
}

/** Reads a page of a room's history in the order in which it was stored. It reads only the segments that the page needs. */
export const readHistoryPage = async (current: RoomTimeline, query: HistoryQuery, projections: ProjectionReader) => {
  const { roomId, operations } = current
  const { at, knownAt, limit, cursor } = query
  const timeline = await getTimelineKnownAt(current, knownAt)
  if (!hasFactsAsOf(timeline, query)) {
    return { refused: 'room-not-known-at', roomId, standpoint: { at, knownAt } } satisfies Refusal
  }
  const cursorKey = cursor === undefined ? undefined : decodeListCursor(cursor, ['count'])
  if (cursor !== undefined && !cursorKey) {
    return { refused: 'bad-cursor' } satisfies Refusal
  }
  const entries = await readEntriesAfter(timeline, query, cursorKey?.[0], projections)
  await yieldIfBusy()
  const items = entries
    .slice(0, limit)
    .map((entry) => ({ ...entry, ...operations.getAttribution(entry.operationId), position: encodeRoomPosition(roomId, entry.revision) }))
  return { items, nextCursor: entries.length > limit ? encodeListCursor(items.at(-1)!.revision) : null }
}

/** Returns a full page of entries after the cursor, in the requested order. If there is another page, the result has one extra entry. */
const readEntriesAfter = async (
  timeline: RoomTimeline,
  query: HistoryQuery,
  cursorRevision: number | undefined,
  projections: ProjectionReader,
): Promise<readonly Entry[]> => {
  // Negate the revisions for descending order, so that the rank always increases. For example, revisions 9 and 8 get ranks -9 and -8.
  const toRank = (revision: number): number => (query.order === 'asc' ? revision : -revision)
  const cursorRank = cursorRevision === undefined ? -Infinity : toRank(cursorRevision)
  let entries: readonly Entry[] = []
  for (const { index, firstRank } of findCandidateSegments(timeline, query, toRank, cursorRank)) {
    const extraEntry = entries[query.limit]
    if (extraEntry && toRank(extraEntry.revision) < firstRank) {
      break
    }
    const segmentEntries = await readSegmentEntries(timeline, index, query, projections)
    entries = [...entries, ...segmentEntries.filter(({ revision }) => toRank(revision) > cursorRank)]
      .toSorted((a, b) => toRank(a.revision) - toRank(b.revision))
      .slice(0, query.limit + 1)
  }
  return entries
}

/**
 * Finds the segments that may have a matching entry after the cursor, sorted by each segment's first revision after the cursor. This order
 * can differ from the timeline's order, because pages follow recording order and segments follow event time. For example, a late callback
 * adds a high revision to an old segment.
 */
const findCandidateSegments = (
  { segments }: RoomTimeline,
  { order, types, from, to, at }: HistoryQuery,
  toRank: (revision: number) => number,
  cursorRank: number,
): readonly { readonly index: number; readonly firstRank: number }[] => {
  const firstIndex = from === undefined ? 0 : findSegmentAt(segments, from)
  const lastIndex = Math.min(...[to, at].map((time) => (time === undefined ? segments.length - 1 : findSegmentAt(segments, time))))
  const isAfterCursor = (revision: number | undefined): boolean => revision !== undefined && toRank(revision) > cursorRank
  const candidates: { readonly index: number; readonly firstRank: number }[] = []
  for (let index = firstIndex; index <= lastIndex; index += 1) {
    const { revisions, types: segmentTypes } = segments[index]!
    const hasMatchingType = !types || segmentTypes.some((type) => types.includes(type))
    if (hasMatchingType && isAfterCursor(order === 'asc' ? revisions.at(-1) : revisions[0])) {
      const firstRevision = order === 'asc' ? revisions.find(isAfterCursor) : revisions.findLast(isAfterCursor)
      candidates.push({ index, firstRank: toRank(firstRevision!) })
    }
  }
  return candidates.toSorted((a, b) => a.firstRank - b.firstRank)
}

const readSegmentEntries = async (
  { roomId, segments, reader }: RoomTimeline,
  index: number,
  query: HistoryQuery,
  projections: ProjectionReader,
): Promise<readonly Entry[]> => {
  const { facts, calls } = await reader.readSegment(roomId, segments[index]!)
  const projected = await readProjectedEntries<HistoryProjectionEntry>(projections, { emitted: 'roomHistory', roomId }, facts)
  await yieldIfBusy()
  const callEntries = query.includeOperations ? calls.filter((call) => isVisibleAsOf(call, query)).map(toCallEntry) : []
  return [...readSegmentHistory(segments, index, projected, query.at), ...callEntries].filter((entry) => matches(entry, query))
}

type Entry = HistoryEntry | ReturnType<typeof toCallEntry>

const isVisibleAsOf = ({ metadata }: RoomEvent, asOf: PointInTimeFilter): boolean =>
  matchesKnownAtFilter(metadata.recordedAt, asOf) && matchesOccurredAtFilter(metadata.occurredAt, asOf)

/** Converts an event that records an API request or its outcome to a history entry. */
const toCallEntry = ({ id, type, revision, data, metadata: { occurredAt, timeSource, recordedAt, source, actor } }: RoomEvent) => ({
  revision,
  // A room can be destroyed and created again. When a request is stored, it is not yet known which life of the room it will affect.
  life: null,
  eventId: id,
  type,
  occurredAt,
  timeSource,
  recordedAt,
  source,
  actor,
  ...('operationId' in data && { operationId: data.operationId }),
  changes: [],
  late: false,
  afterDestroy: false,
  data: data as unknown as JsonObject,
})

const matches = ({ type, occurredAt }: Entry, { types, from, to }: HistoryQuery): boolean =>
  (!types || types.includes(type)) && (from === undefined || occurredAt >= from) && (to === undefined || occurredAt < to)
