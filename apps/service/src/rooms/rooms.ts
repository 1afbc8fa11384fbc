import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { IntersectionType } from '@nestjs/swagger'
import { JsonText } from '#formats'
import type { IndexedRoom, RoomSort } from '#index'
import { isRefusal, maxWaitMs, positionIn, type Page, type Refusal } from '#ledger'
import { asOf, type RoomState, type Standpoint } from '#room'
import {
  FreshQuery,
  OptionalBoolean,
  OptionalChoice,
  OptionalNumber,
  OptionalPastTime,
  OptionalText,
  OptionalTime,
  PageQuery,
  usualLimit,
} from '../http/fields.js'
import type { IndexLag } from '../health/lag.js'
import { QueryWith } from '../http/messages.js'
import { Rooms } from '../parts.js'
import { presentRoom, type PresentedRoom } from './present.js'

class RoomFilters {
  @OptionalChoice(['active', 'destroyed'], 'Default: both.') status?: 'active' | 'destroyed'
  @OptionalText(Infinity, 'Account that owns the room.') owner?: string
  @OptionalNumber(-(2 ** 31), 2 ** 31 - 1, 'A tag that the room carries.') category?: number
  @OptionalNumber(-(2 ** 31), 2 ** 31 - 1, 'Activity status.') activityStatus?: number
  @OptionalBoolean('Listed for everybody or not.') isPublicVisible?: boolean
  @OptionalTime('Changed at or after this time, by the vendor’s clock. A late callback may be older: to poll, use recordedSince.')
  updatedSince?: string
  @OptionalTime('Something was recorded of the room at or after this time, whenever it happened.') recordedSince?: string
  @OptionalText(200, 'Part of the id, the name or the owner.') q?: string
  @OptionalChoice(['updatedAt', 'createdAt', 'roomId', '-updatedAt', '-createdAt', '-roomId'], 'Order; a minus before it turns it round.')
  sort?: RoomSort
}
export class RoomsQuery extends IntersectionType(PageQuery, RoomFilters) {}
interface ListedRoom extends IndexedRoom {
  readonly position: string
}
export interface RecordedUntil {
  /** With `recordedSince`: what to ask with next time. Take it from the first page; whatever is recorded later is found with it. */
  readonly recordedUntil?: string
}
type RoomsPage = Page<ListedRoom> & IndexLag & RecordedUntil
export class ListRooms extends QueryWith<RoomsQuery, JsonText<RoomsPage> | Refusal> {}

@QueryHandler(ListRooms)
export class ListRoomsHandler implements IQueryHandler<ListRooms> {
  constructor(private readonly rooms: Rooms) {}

  async execute({ given: { minPosition, limit = usualLimit, ...filter } }: ListRooms): Promise<JsonText<RoomsPage> | Refusal> {
    const behind = await this.rooms.fresh('directory', minPosition)
    if (behind) return behind
    const { directory, indexLag, pages } = this.rooms
    const recordedUntil = await readRecordedUntil(this.rooms, filter.recordedSince)
    if (isRefusal(recordedUntil)) return recordedUntil
    const read = async (): Promise<RoomsPage | Refusal> => {
      const page = directory.listRooms({ limit, ...filter })
      if (isRefusal(page)) return page
      const items = page.items.map((room) => ({ ...room, position: positionIn(room.roomId, room.revision) }))
      return { ...page, items, ...recordedUntil }
    }
    const page = await pages(['rooms', limit, filter, recordedUntil], `${directory.fileId()} ${directory.status().position}`, read)
    if (isRefusal(page)) return page
    const lag = await indexLag()
    return lag.indexLag === undefined ? page : new JsonText({ ...page.parse(), ...lag })
  }
}

/** To be called before the list is read: what comes in between is found next time. */
export const readRecordedUntil = async ({ directory }: Rooms, recordedSince: string | undefined): Promise<RecordedUntil | Refusal> => {
  if (recordedSince === undefined) return {}
  // A client that asks again with the time of this answer must not miss what the index lacked.
  if (!(await directory.catchUp(maxWaitMs))) return { refused: 'not-caught-up' }
  return { recordedUntil: directory.recordedUntil() ?? recordedSince }
}

/** From where a read looks back. */
export class TwoTimes {
  @OptionalPastTime('As it was then: of what is known, only what had happened by that time (occurredAt), inclusive.') at?: string
  @OptionalPastTime('As it was known then: only what the service had recorded by that time (recordedAt), inclusive.') knownAt?: string
}
export class RoomQuery extends IntersectionType(FreshQuery, TwoTimes) {}
export class FindRoom extends QueryWith<{ roomId: string; query: RoomQuery }, PresentedRoom | Refusal> {}

@QueryHandler(FindRoom)
export class FindRoomHandler implements IQueryHandler<FindRoom> {
  constructor(private readonly rooms: Rooms) {}

  async execute({ given: { roomId, query } }: FindRoom): Promise<PresentedRoom | Refusal> {
    const { fresh, ledger } = this.rooms
    const behind = await fresh('ledger', query.minPosition)
    if (behind) return behind
    const { at, knownAt } = query
    if (at === undefined && knownAt === undefined) return presentRoom(roomId, await ledger.loadNewest(roomId)) ?? ledger.unknown(roomId)
    const room = await ledger.load(roomId)
    return room.life ? roomAsOf(roomId, room, query) : ledger.unknown(roomId)
  }
}

/** @param today the room as known now */
export const roomAsOf = (roomId: string, today: RoomState, standpoint: Standpoint): PresentedRoom | Refusal => {
  const { state, uncertain } = asOf(today, standpoint)
  const room = presentRoom(roomId, state, uncertain)
  return room ?? (today.life ? { refused: 'room-not-known-at', roomId, standpoint } : { refused: 'unknown-room', roomId })
}
