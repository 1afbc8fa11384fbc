import { currentSchemaVersion, type RoomEvent, type VendorAnswer } from './events.js'

/** A room has one stream for all its lives, `room-{roomId}`: the only truth about it. */
export const roomCategory = 'room'
export const roomStreamPrefix = `${roomCategory}-`

export const toRoomStreamName = (roomId: string): string => `${roomStreamPrefix}${roomId}`

/** @param stream the name of a room's stream */
export const parseRoomStreamName = (stream: string): string => stream.slice(roomStreamPrefix.length)

/** An event as a store gives it back, as far as a room needs it. */
export interface StoredEvent {
  readonly id: string
  readonly type: string
  readonly data: object
  readonly metadata: object
  readonly revision: number
}

/** How the shape of each older version becomes the next one. Empty: version 1 is the first. */
const upcasters: Readonly<Record<number, (event: RoomEvent) => RoomEvent>> = {}

/**
 * Reads a stored event of a room's stream, in today's shape; what is stored stays as it is.
 * @throws Error when a newer version than this one wrote the event: to read on would misread it
 */
export const toRoomEvent = ({ id, type, data, metadata, revision }: StoredEvent): RoomEvent => {
  const event = { id, type, data, metadata, revision } as unknown as RoomEvent
  const { schema } = event.metadata
  if (schema > currentSchemaVersion) {
    throw new Error(`event ${id} has schema ${schema}; this version reads up to ${currentSchemaVersion}: update Room Ledger`)
  }
  let current = event
  for (let version = schema; version < currentSchemaVersion; version += 1) {
    current = upcasters[version]!(current)
  }
  return current
}

/**
 * Reads stored events of a room's stream in order to fold them.
 * @param deniesRoom whether an answer says that the vendor has no such room: the domain knows none of the vendor's codes
 */
export const readRoomEvents = (stored: readonly StoredEvent[], deniesRoom: (answer: VendorAnswer) => boolean): readonly RoomEvent[] =>
  stored.map(toRoomEvent).map((event) => {
    const isDenial = event.type === 'RequestRejected' && deniesRoom(event.data.vendor)
    return isDenial ? { ...event, deniesRoom: true } : event
  })
