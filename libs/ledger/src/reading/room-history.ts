import type { PageRequest } from '#index'
import { decodeListCursor, encodeListCursor, type JsonObject } from '#store'
import { hadOccurredAsOf, wasRecordedAsOf, readHistory, type HistoryFact, type RoomEvent, type AsOf } from '#room'
import { encodeRoomPosition } from '../envelope.js'
import { isRefusal, type Refusal } from '../refusal.js'
import { createRequestLookup, type RequestAttribution } from './request-lookup.js'
import type { LoadedSegment, RoomReader } from './room-reader.js'

/** `cursor`: the revision of the last entry given, in the room's stream. It stays true when the projection is rebuilt. */
export interface HistoryQuery extends AsOf, PageRequest {
  readonly order: 'asc' | 'desc'
  readonly types?: readonly string[] | undefined
  /** By occurredAt: from (inclusive) and to (exclusive), RFC 3339 UTC with milliseconds. */
  readonly from?: string | undefined
  readonly to?: string | undefined
  /** Requests and outcomes among the facts. */
  readonly includeOperations: boolean
}

/** A page of a room's history, in the order of recording. Reads as much of the room as the page needs. */
export const readHistoryPage = async (reader: RoomReader<HistoryFact>, roomId: string, query: HistoryQuery) => {
  const { order, limit, cursor } = query
  // Cursors of release 9db1f1e hold a second number.
  const place = cursor === undefined ? undefined : (decodeListCursor(cursor, ['count']) ?? decodeListCursor(cursor, ['count', 'count']))
  if (cursor !== undefined && !place) {
    return { refused: 'bad-cursor' } satisfies Refusal
  }
  const isAscending = order === 'asc'
  const left: (Entry & RequestAttribution)[] = []
  /** Revisions that are still to be looked at, `[from, to)`. */
  let [from, to] = isAscending ? [place ? place[0] + 1 : 0, Infinity] : [0, place ? place[0] : Infinity]
  for (let span = limit; from < to && left.length <= limit; span *= 2) {
    const [first, last] = isAscending
      ? [from, from + span]
      : [Math.min(to, reader.lastFactRevision) - span, Math.min(to, reader.lastFactRevision)]
    const part = await reader.read({ by: 'revision', first, last })
    if (isRefusal(part)) {
      return part
    }
    const entries = entriesIn(part, query).filter(({ revision }) => revision >= from && revision < to)
    left.push(...(isAscending ? entries : entries.toReversed()))
    if (isAscending) {
      from = part.to?.revision ?? Infinity
    } else {
      to = part.from?.revision ?? 0
    }
  }
  const items = left.slice(0, limit).map((entry) => ({ ...entry, position: encodeRoomPosition(roomId, entry.revision) }))
  return { items, nextCursor: left.length > limit ? encodeListCursor(items.at(-1)!.revision) : null }
}

const entriesIn = (
  { room, entries, standing }: LoadedSegment<HistoryFact>,
  query: HistoryQuery,
): readonly (Entry & RequestAttribution)[] => {
  const calls = query.includeOperations ? room.calls.filter((call) => isSeen(call, query)).map(toCallEntry) : []
  const asked = createRequestLookup(room)
  return [...readHistory(entries, query, standing), ...calls]
    .filter((entry) => matches(entry, query))
    .toSorted((a, b) => a.revision - b.revision)
    .map((entry) => ({ ...entry, ...asked(entry.operationId) }))
}

type Entry = ReturnType<typeof readHistory>[number] | ReturnType<typeof toCallEntry>

const isSeen = ({ metadata }: RoomEvent, standpoint: AsOf): boolean =>
  wasRecordedAsOf(metadata.recordedAt, standpoint) && hadOccurredAsOf(metadata.occurredAt, standpoint)

/** A request or an outcome among the facts. */
const toCallEntry = ({ id, type, revision, data, metadata: { occurredAt, timeSource, recordedAt, source, actor } }: RoomEvent) => ({
  revision,
  // A request belongs to no life: which one it will meet is not known yet.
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
