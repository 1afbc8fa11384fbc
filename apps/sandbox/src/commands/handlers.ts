import { getSeatListCommand, restCommands as commands } from '#live-engine/wire'
import type { CommandHandler } from '../rooms/context.js'
import { getAdmins, modifyAdmins } from './admins.js'
import { changeOwner, destroyRoom, updateRoom } from './change-room.js'
import { createRoom } from './create-room.js'
import { deleteMetadata, getMetadata, setMetadata } from './metadata.js'
import { getRoomInfo, getRoomList } from './read-rooms.js'
import { getSeatList, kickUserOffSeat, moveUserToSeat, pickUserOnSeat } from './seats.js'

/** The handlers for `v4/live_engine_http_srv/`, keyed by the last path segment. */
export const roomCommandHandlers: ReadonlyMap<string, CommandHandler> = new Map([
  [commands.createRoom, createRoom],
  [commands.updateRoomInfo, updateRoom],
  [commands.changeRoomOwner, changeOwner],
  [commands.destroyRoom, destroyRoom],
  [commands.setRoomMetadata, setMetadata],
  [commands.delRoomMetadata, deleteMetadata],
  [commands.modifyAdmin, modifyAdmins],
  [commands.getRoomInfo, getRoomInfo],
  [commands.getRoomList, getRoomList],
  [commands.getRoomMetadata, getMetadata],
  [commands.getAdminList, getAdmins],
])

/** The handlers for the seat API (`v4/room_engine_http_mic/`), keyed by the last path segment. */
export const seatCommandHandlers: ReadonlyMap<string, CommandHandler> = new Map([
  [getSeatListCommand, getSeatList],
  ['pick_user_on_seat', pickUserOnSeat],
  ['kick_user_off_seat', kickUserOffSeat],
  ['move_user_to_seat', moveUserToSeat],
])
