import type { PageRequest } from '#index'
import { decodeListCursor, encodeListCursor, type JsonObject } from '#store'
import {
  matchesOccurredAtFilter,
  matchesKnownAtFilter,
  readHistory,
  type HistoryProjectionEntry,
  type RoomEvent,
  type PointInTimeFilter,
} from '#room'
import { encodeRoomPosition } from '../envelope.js'
import { isRefusal, type Refusal } from '../refusal.js'
import { createRequestLookup, type RequestAttribution } from './request-lookup.js'
import type { LoadedSegment, RoomReader } from './room-reader.js'

/** The cursor contains the room stream revision of the last returned entry, so it stays valid when the projection is rebuilt. */
export interface HistoryQuery extends PointInTimeFilter, PageRequest {
  readonly order: 'asc' | 'desc'
  readonly types?: readonly string[] | undefined
  /** Filters by `occurredAt`. `from` is inclusive and `to` is exclusive. Both are RFC 3339, in UTC, with milliseconds. */
  readonly from?: string | undefined
  readonly to?: string | undefined
  /** Includes API requests and their outcomes, in addition to the room's state changes. */
  readonly includeOperations: boolean
}

/** Reads a page of a room's history in the order in which it was stored. Loads only the part of the stream that the page needs. */
export const readHistoryPage = async (reader: RoomReader<HistoryProjectionEntry>, roomId: string, query: HistoryQuery) => {
  const { order, limit, cursor } = query
  // Also accept cursors from release 9db1f1e, which contain a second number after the revision.
  const cursorKey = cursor === undefined ? undefined : (decodeListCursor(cursor, ['count']) ?? decodeListCursor(cursor, ['count', 'count']))
  if (cursor !== undefined && !cursorKey) {
    return { refused: 'bad-cursor' } satisfies Refusal
  }
  const isAscending = order === 'asc'
  const remaining: (Entry & RequestAttribution)[] = []
  /** The range of revisions that has not been read yet: `[from, to)`. */
  let [from, to] = isAscending ? [cursorKey ? cursorKey[0] + 1 : 0, Infinity] : [0, cursorKey ? cursorKey[0] : Infinity]
  for (let span = limit; from < to && remaining.length <= limit; span *= 2) {
    const [first, last] = isAscending
      ? [from, from + span]
      : [Math.min(to, reader.lastFactRevision) - span, Math.min(to, reader.lastFactRevision)]
    const segment = await reader.read({ by: 'revision', first, last })
    if (isRefusal(segment)) {
      return segment
    }
    const entries = buildEntries(segment, query).filter(({ revision }) => revision >= from && revision < to)
    remaining.push(...(isAscending ? entries : entries.toReversed()))
    if (isAscending) {
      from = segment.to?.revision ?? Infinity
    } else {
      to = segment.from?.revision ?? 0
    }
  }
  const items = remaining.slice(0, limit).map((entry) => ({ ...entry, position: encodeRoomPosition(roomId, entry.revision) }))
  return { items, nextCursor: remaining.length > limit ? encodeListCursor(items.at(-1)!.revision) : null }
}

const buildEntries = (
  { room, entries, lifecycle }: LoadedSegment<HistoryProjectionEntry>,
  query: HistoryQuery,
): readonly (Entry & RequestAttribution)[] => {
  const calls = query.includeOperations ? room.calls.filter((call) => isVisibleAsOf(call, query)).map(toCallEntry) : []
  const findRequest = createRequestLookup(room)
  return [...readHistory(entries, query, lifecycle), ...calls]
    .filter((entry) => matches(entry, query))
    .toSorted((a, b) => a.revision - b.revision)
    .map((entry) => ({ ...entry, ...findRequest(entry.operationId) }))
}

type Entry = ReturnType<typeof readHistory>[number] | ReturnType<typeof toCallEntry>

const isVisibleAsOf = ({ metadata }: RoomEvent, asOf: PointInTimeFilter): boolean =>
  matchesKnownAtFilter(metadata.recordedAt, asOf) && matchesOccurredAtFilter(metadata.occurredAt, asOf)

/** Converts an event that records an API request or its outcome to a history entry. */
const toCallEntry = ({ id, type, revision, data, metadata: { occurredAt, timeSource, recordedAt, source, actor } }: RoomEvent) => ({
  revision,
  // A room can be destroyed and created again. A request is stored before it is known which of these lifetimes it will affect.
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
