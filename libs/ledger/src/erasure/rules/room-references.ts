import { tryParseJson } from '#formats'
import { rewriteCursor } from '#store'

type Rename = (name: string) => string

/** Matches the name of a stream that belongs to one room. */
const roomStreamPattern = /^((?:room|onAir)-)(.+)$/s

export const renameStream = (stream: string, renameRoom: Rename): string =>
  stream.replace(roomStreamPattern, (_, prefix: string, roomId: string) => prefix + renameRoom(roomId))

/**
 * Renames the rooms that a stored cursor refers to. A string that is not a cursor is returned unchanged.
 * @param rename Called with each room ID. For a pagination cursor, it is called with every string in the cursor.
 */
export const renameRoomsInCursor = (value: string, rename: Rename): string => {
  // The cursors of forwarded callbacks are stored unencrypted.
  if (/^[\d.]+@/.test(value)) {
    return value.replace(/(?<=@).+/s, (stream) => renameStream(stream, rename))
  }
  // Some cursors contain a room ID, and others contain the name of the room's stream.
  const renameRoomOrStream = (name: string): string => {
    const renamedStream = renameStream(name, rename)
    return renamedStream === name ? rename(name) : renamedStream
  }
  const renamed = rewriteCursor(value, (plaintext) => {
    const listValues = tryParseJson(plaintext)
    if (Array.isArray(listValues)) {
      return JSON.stringify(listValues.map((item: unknown) => (typeof item === 'string' ? rename(item) : item)))
    }
    return plaintext.replace(/(?<=@).+/s, renameRoomOrStream)
  })
  return renamed ?? value
}
