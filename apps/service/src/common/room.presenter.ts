import { SerializedJson } from '#formats'
import { encodeRoomPosition, readRoomAsOf, type Refusal, type RoomTimeline } from '#ledger'
import { toRoomView, type RoomInfo, type RoomState, type RoomView, type PointInTimeFilter, type UncertainField } from '#room'
import { memoizeByObject } from './memoize.js'

export interface PresentedRoom extends NonNullable<ReturnType<typeof toResponse>> {}

/**
 * The attributes of a room. An attribute is null if its value at the requested time is unknown.
 * @schemaName KnownInfo
 */
type NullableRoomInfo = { readonly [Field in keyof RoomInfo]: RoomInfo[Field] | null }

/**
 * Returns the room as `GET /v1/rooms/{roomId}` shows it, or undefined if the vendor has reported no events for it.
 * @param uncertain The fields whose value is unknown. They are shown as null.
 */
export const presentRoom = (roomId: string, state: RoomState, uncertain: readonly UncertainField[] = []): PresentedRoom | undefined =>
  uncertain.length > 0 ? toResponse(roomId, state, uncertain) : toCachedResponse(state, roomId)

/** Reconstructs the room at an earlier point in time. */
export const presentRoomAsOf = async (timeline: RoomTimeline, asOf: PointInTimeFilter): Promise<PresentedRoom | Refusal> => {
  const { roomId } = timeline
  const { state, uncertain } = await readRoomAsOf(timeline, asOf)
  const room = presentRoom(roomId, state, uncertain)
  if (room) {
    return room
  }
  return timeline.room.life ? { refused: 'room-not-known-at', roomId, standpoint: asOf } : { refused: 'unknown-room', roomId }
}

export const serializeRoom = memoizeByObject((room: PresentedRoom) => new SerializedJson(room))

/** Caches responses by state object. This is safe because every event produces a new state object. */
const toCachedResponse = memoizeByObject((state: RoomState, roomId: string) => toResponse(roomId, state, []))

const toResponse = (roomId: string, state: RoomState, uncertain: readonly UncertainField[]) => {
  const room = toRoomView(roomId, state)
  if (!room) {
    return undefined
  }
  const { pendingOperations, ...view } = room
  return {
    ...view,
    ...nullOutUncertainFields(room, uncertain),
    position: encodeRoomPosition(roomId, room.revision),
    pendingOperations,
    ...(uncertain.length > 0 && { uncertain }),
  }
}

const nullOutUncertainFields = ({ status, owner, info }: RoomView, uncertain: readonly UncertainField[]) => {
  const uncertainFields = new Set(uncertain.map(({ field }) => field))
  const infoEntries = Object.entries(info).map(([field, value]) => [field, uncertainFields.has(field) ? null : value])
  return {
    status: uncertainFields.has('status') ? null : status,
    owner: uncertainFields.has('owner') ? null : owner,
    info: Object.fromEntries(infoEntries) as NullableRoomInfo,
  }
}
