import type { AnomaliesPage, AnomalyFilter, RoomIndex, Page, PageRequest } from '#index'
import { type Anomaly, getAnomalyKey, compareAnomalyKeys, legacyAnomalyKinds, isFact, toRoomStreamName, defaultLateCallbackMs } from '#room'
import { decodeListCursor, encodeListCursor, type EventStore } from '#store'
import { isRefusal, type Refusal } from '../refusal.js'
import { searchRoomAnomalies, type AnomalySearch } from './search-room.js'

/** Limits of one answer; a room is searched whole, however long it is. On a server each takes some milliseconds. */
const max = { events: 20_000, rooms: 200 }
const roomsPerPage = 100

/** Behind a room, or behind an anomaly in it. */
interface Place {
  readonly roomId: string
  readonly key?: Key
}
type Key = readonly [occurredAt: string, kind: string, eventId: string]

const keyOf = ({ occurredAt, kind, eventIds }: Anomaly): Key => [occurredAt, kind, eventIds.at(-1)!]

/** @returns undefined if it is not a cursor of a walk; earlier releases gave them out for every list */
const placeIn = (cursor: string): Place | undefined => {
  const [roomId, occurredAt, kind, eventId]: readonly string[] =
    decodeListCursor(cursor, ['text', 'text', 'text', 'text']) ?? decodeListCursor(cursor, ['text']) ?? []
  if (roomId === undefined) {
    return undefined
  }
  return occurredAt === undefined ? { roomId } : { roomId, key: [occurredAt, legacyAnomalyKinds[kind!] ?? kind!, eventId!] }
}

/**
 * Walks the rooms by id, and in each the anomalies by time, with the work of one answer bounded: it may hold few or none and still
 * say where to go on.
 */
const walkRooms = async (store: EventStore, rooms: Iterable<string>, query: AnomaliesQuery, from?: Place): Promise<Page<Anomaly>> => {
  const { limit } = query
  const items: Anomaly[] = []
  const page = (behind?: string): Page<Anomaly> => {
    const last = items.length > limit ? items[limit - 1]! : undefined
    const next = last ? encodeListCursor(last.roomId, ...keyOf(last)) : behind === undefined ? null : encodeListCursor(behind)
    return { items: items.slice(0, limit), nextCursor: next }
  }
  const looked = { rooms: 0, events: 0 }
  let behind: string | undefined
  for (const room of rooms) {
    if (items.length > limit || looked.rooms >= max.rooms || looked.events >= max.events) {
      return page(behind)
    }
    const { anomalies, events } = await searchRoomAnomalies(store, room, query)
    const key = from?.roomId === room ? from.key : undefined
    const left = key ? anomalies.filter((anomaly) => compareAnomalyKeys(keyOf(anomaly), key) > 0) : anomalies
    for (const anomaly of left.toSorted((a, b) => compareAnomalyKeys(keyOf(a), keyOf(b)))) {
      items.push(anomaly)
    }
    looked.rooms += 1
    looked.events += events
    behind = room
  }
  return page()
}

/** Room by room, beginning with the one that the cursor stands in. */
function* roomsFrom(directory: Pick<RoomIndex, 'roomIds'>, from: Place | undefined): Generator<string> {
  if (from?.key) {
    yield from.roomId
  }
  for (let after = from?.roomId; ;) {
    const page = directory.roomIds({ limit: roomsPerPage, after })
    yield* page
    if (page.length < roomsPerPage) {
      return
    }
    after = page.at(-1)
  }
}

type AnomaliesQuery = AnomalyFilter & AnomalySearch & PageRequest
/** Without `total` where an answer looks at some of the rooms only. */
export type AnomalyListPage = Page<Anomaly> & Partial<Pick<AnomaliesPage, 'total'>>

/**
 * Lists anomalies, the newest first, out of the index. With another bound than the usual one for late
 * callbacks, rooms are read.
 */
export const createAnomalyLister = (store: EventStore, directory: Pick<RoomIndex, 'roomIds' | 'listAnomalies'>) => {
  /** By an anomaly alone: a room that was asked for and never created. */
  const isKnownRoom = async (roomId: string): Promise<boolean> => {
    const page = directory.listAnomalies({ roomId, limit: 1 })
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

  const listRoom = async (roomId: string, query: AnomaliesQuery): Promise<AnomalyListPage | Refusal> => {
    const { limit, cursor } = query
    const [room, ...key] = decodeListCursor(cursor ?? '', ['text', 'text', 'text', 'text', 'text']) ?? []
    if (cursor !== undefined && room !== roomId) {
      return { refused: 'bad-cursor' }
    }
    const { anomalies, isKnown } = await searchRoomAnomalies(store, roomId, query)
    if (!isKnown) {
      return { refused: 'unknown-room', roomId }
    }
    const left = room === undefined ? anomalies : anomalies.filter((anomaly) => compareAnomalyKeys(getAnomalyKey(anomaly), key) < 0)
    const items = left.slice(0, limit)
    const total: Record<string, number> = {}
    for (const { kind } of anomalies) {
      total[kind] = (total[kind] ?? 0) + 1
    }
    return { items, nextCursor: left.length > limit ? encodeListCursor(roomId, ...getAnomalyKey(items.at(-1)!)) : null, total }
  }

  return async (query: AnomaliesQuery): Promise<AnomalyListPage | Refusal> => {
    const { roomId, lateMs, cursor } = query
    const from = cursor === undefined ? undefined : placeIn(cursor)
    const isIndexed = lateMs === defaultLateCallbackMs
    if (from || (!isIndexed && roomId === undefined)) {
      const isOfAnother = from ? roomId !== undefined && !(from.roomId === roomId && from.key) : cursor !== undefined
      if (isOfAnother) {
        return { refused: 'bad-cursor' }
      }
      return walkRooms(store, roomId === undefined ? roomsFrom(directory, from) : [roomId], query, from)
    }
    if (!isIndexed) {
      return listRoom(roomId!, query)
    }
    const page = directory.listAnomalies(query)
    const isEmpty = !isRefusal(page) && page.items.length === 0
    return isEmpty && roomId !== undefined && !(await isKnownRoom(roomId)) ? { refused: 'unknown-room', roomId } : page
  }
}
export type AnomalyLister = ReturnType<typeof createAnomalyLister>
