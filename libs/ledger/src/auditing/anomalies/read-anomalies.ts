import type { AnomaliesPage, AnomalyFilter, RoomIndex, Page, PageRequest } from '#index'
import {
  type Anomaly,
  type AnomalyOptions,
  getAnomalyKey,
  compareAnomalyKeys,
  isFact,
  toRoomStreamName,
  defaultLateCallbackMs,
} from '#room'
import { decodeListCursor, encodeListCursor, type EventStore } from '#store'
import { isRefusal, type Refusal } from '../../common/refusal.js'
import { searchRoomAnomalies, type AnomalySources } from './search-room.js'

/**
 * Limits how many events and rooms are scanned for one page. A room is always searched in full, even if that exceeds the event limit. On
 * EventStoreDB, each room takes a few milliseconds.
 */
const scanLimits = { events: 20_000, rooms: 200 }
const roomsPerPage = 100

/**
 * A position in a scan. If `key` is set, the scan resumes after that anomaly in the given room. Otherwise, it resumes with the next room.
 */
interface ScanPosition {
  readonly roomId: string
  readonly key?: ScanKey
}
type ScanKey = readonly [occurredAt: string, kind: string, eventId: string]

const keyOf = ({ occurredAt, kind, eventIds }: Anomaly): ScanKey => [occurredAt, kind, eventIds.at(-1)!]

/** Decodes the cursor of a room-by-room scan, or returns undefined for any other cursor. */
const decodeScanCursor = (cursor: string): ScanPosition | undefined => {
  const [roomId, occurredAt, kind, eventId]: readonly string[] =
    decodeListCursor(cursor, ['text', 'text', 'text', 'text']) ?? decodeListCursor(cursor, ['text']) ?? []
  if (roomId === undefined) {
    return undefined
  }
  return occurredAt === undefined ? { roomId } : { roomId, key: [occurredAt, kind!, eventId!] }
}

const matchesFilter = (anomaly: Anomaly, { kinds, reviewed, routine, since = '', until }: AnomalyFilter): boolean =>
  (!kinds || kinds.includes(anomaly.kind)) &&
  (reviewed === undefined || reviewed === (anomaly.reviews !== undefined)) &&
  (routine === undefined || routine === 'routine' in anomaly) &&
  anomaly.knownAt >= since &&
  (until === undefined || anomaly.knownAt < until)

/**
 * Scans rooms in ID order, and each room's anomalies in time order. The work per page is limited, so a page can be short or empty and
 * still have a `nextCursor`.
 */
const scanRooms = async (
  sources: AnomalySources,
  rooms: Iterable<string>,
  query: AnomaliesQuery,
  from?: ScanPosition,
): Promise<Page<Anomaly>> => {
  const { limit, lateMs } = query
  const items: Anomaly[] = []
  const toPage = (lastRoomId?: string): Page<Anomaly> => {
    if (items.length > limit) {
      const last = items[limit - 1]!
      return { items: items.slice(0, limit), nextCursor: encodeListCursor(last.roomId, ...keyOf(last)) }
    }
    return { items, nextCursor: lastRoomId === undefined ? null : encodeListCursor(lastRoomId) }
  }
  const scanned = { rooms: 0, events: 0 }
  let lastRoomId: string | undefined
  for (const room of rooms) {
    if (items.length > limit || scanned.rooms >= scanLimits.rooms || scanned.events >= scanLimits.events) {
      return toPage(lastRoomId)
    }
    const key = from?.roomId === room ? from.key : undefined
    const { anomalies, eventCount } = await searchRoomAnomalies(sources, room, {
      lateMs,
      matches: (anomaly) => matchesFilter(anomaly, query),
      isOnPage: (anomaly) => key === undefined || compareAnomalyKeys(keyOf(anomaly), key) > 0,
      compare: (a, b) => compareAnomalyKeys(keyOf(a), keyOf(b)),
      limit: limit + 1,
    })
    items.push(...anomalies)
    scanned.rooms += 1
    scanned.events += eventCount
    lastRoomId = room
  }
  return toPage()
}

/** Yields room IDs in order. If the previous page ended partway through a room, that room comes first. */
function* iterateRoomIds(roomIndex: Pick<RoomIndex, 'roomIds'>, from: ScanPosition | undefined): Generator<string> {
  if (from?.key) {
    yield from.roomId
  }
  for (let after = from?.roomId; ;) {
    const page = roomIndex.roomIds({ limit: roomsPerPage, after })
    yield* page
    if (page.length < roomsPerPage) {
      return
    }
    after = page.at(-1)
  }
}

/** With `count: false`, the result may lack `total`. */
type AnomaliesQuery = AnomalyFilter & AnomalyOptions & PageRequest
/** A page of anomalies. `total` is omitted if only some of the rooms were scanned. */
export type AnomalyListPage = Page<Anomaly> & Partial<Pick<AnomaliesPage, 'total'>>

/**
 * Lists anomalies from the index, newest first. The index uses the default threshold for late callbacks, so any other threshold requires
 * reading the rooms' streams.
 */
export const createAnomalyListReader = (
  store: EventStore,
  ledger: AnomalySources['ledger'],
  roomIndex: Pick<RoomIndex, 'roomIds' | 'listAnomalies' | 'listAnomaliesWithoutTotal' | 'scanRoomAnomalies'>,
) => {
  const sources = { ledger, roomIndex }

  /**
   * Returns true if the room has at least one event or anomaly. A room can have an anomaly without any room events, for example if its
   * creation was requested but never happened.
   */
  const isKnownRoom = async (roomId: string): Promise<boolean> => {
    const page = roomIndex.scanRoomAnomalies(roomId, { limit: 1 })
    if (!isRefusal(page) && page.items.length > 0) {
      return true
    }
    for await (const event of store.readStream(toRoomStreamName(roomId))) {
      if (isFact(event)) {
        return true
      }
    }
    return false
  }

  const listFromRoomStream = async (roomId: string, query: AnomaliesQuery): Promise<AnomalyListPage | Refusal> => {
    const { limit, lateMs, cursor } = query
    const [room, ...key] = decodeListCursor(cursor ?? '', ['text', 'text', 'text', 'text', 'text']) ?? []
    if (cursor !== undefined && room !== roomId) {
      return { refused: 'bad-cursor' }
    }
    if (!(await isKnownRoom(roomId))) {
      return { refused: 'unknown-room', roomId }
    }
    const { anomalies, total } = await searchRoomAnomalies(sources, roomId, {
      lateMs,
      matches: (anomaly) => matchesFilter(anomaly, query),
      isOnPage: (anomaly) => room === undefined || compareAnomalyKeys(getAnomalyKey(anomaly), key) < 0,
      compare: (a, b) => compareAnomalyKeys(getAnomalyKey(b), getAnomalyKey(a)),
      limit: limit + 1,
    })
    const items = anomalies.slice(0, limit)
    return { items, nextCursor: anomalies.length > limit ? encodeListCursor(roomId, ...getAnomalyKey(items.at(-1)!)) : null, total }
  }

  return async (query: AnomaliesQuery): Promise<AnomalyListPage | Refusal> => {
    const { roomId, lateMs, cursor } = query
    const isIndexed = lateMs === defaultLateCallbackMs
    if (!isIndexed && roomId === undefined) {
      const from = cursor === undefined ? undefined : decodeScanCursor(cursor)
      return cursor !== undefined && !from ? { refused: 'bad-cursor' } : scanRooms(sources, iterateRoomIds(roomIndex, from), query, from)
    }
    if (!isIndexed) {
      return listFromRoomStream(roomId!, query)
    }
    const page = query.count === false ? roomIndex.listAnomaliesWithoutTotal(query) : roomIndex.listAnomalies(query)
    const isEmpty = !isRefusal(page) && page.items.length === 0
    return isEmpty && roomId !== undefined && !(await isKnownRoom(roomId)) ? { refused: 'unknown-room', roomId } : page
  }
}
export type AnomalyListReader = ReturnType<typeof createAnomalyListReader>
