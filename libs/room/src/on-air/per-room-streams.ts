/** A room has up to two streams: `room-{roomId}` and `onAir-{roomId}`. */
import { onAirStreamPrefix } from './events.js'
import { roomStreamPrefix } from '../events/room-stream.js'

export const perRoomStreamPrefixes: readonly string[] = [roomStreamPrefix, onAirStreamPrefix]

/** Returns the ID of the room that a stream belongs to, if any. */
export const getRoomIdOfStream = (stream: string): string | undefined => {
  const prefix = perRoomStreamPrefixes.find((candidate) => stream.startsWith(candidate))
  return prefix === undefined ? undefined : stream.slice(prefix.length)
}
