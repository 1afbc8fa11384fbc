import { currentSchemaVersion, type RoomEvent, type VendorAnswer } from './events.js'

/** Each room ID has one stream, `room-{roomId}`, which is the source of truth. A re-created room continues in the same stream. */
export const roomCategory = 'room'
export const roomStreamPrefix = `${roomCategory}-`

export const toRoomStreamName = (roomId: string): string => `${roomStreamPrefix}${roomId}`

/** Extracts the room ID from the name of a room stream. */
export const parseRoomStreamName = (stream: string): string => stream.slice(roomStreamPrefix.length)

/** The fields that the domain needs from an event in the event store. */
export interface StoredEvent {
  readonly id: string
  readonly type: string
  readonly data: object
  readonly metadata: object
  readonly revision: number
  /** Explains why the event is not one of the ledger's own. Undefined for the ledger's events. */
  readonly foreign?: string
}

/** Maps each schema version to the function that upgrades an event to the next version. It is empty because only version 1 exists. */
const upcasters: Readonly<Record<number, (event: RoomEvent) => RoomEvent>> = {}

/**
 * Converts a stored event to the current schema version, without modifying the stored event. An event that the ledger did not write becomes
 * an empty placeholder, which keeps its revision but has no effect on the room.
 * @throws Error if a newer release wrote the event, because this release could misread it
 */
export const toRoomEvent = ({ id, type, data, metadata, revision, foreign }: StoredEvent): RoomEvent => {
  if (foreign !== undefined) {
    return { id, type: 'Foreign', data: {}, metadata: {}, revision } as unknown as RoomEvent
  }
  const event = { id, type, data, metadata, revision } as unknown as RoomEvent
  const { schema } = event.metadata
  if (schema > currentSchemaVersion) {
    throw new Error(
      `Event ${id} has schema version ${schema}, but this release supports versions up to ${currentSchemaVersion}. Upgrade Room Ledger.`,
    )
  }
  let current = event
  for (let version = schema; version < currentSchemaVersion; version += 1) {
    current = upcasters[version]!(current)
  }
  return current
}

/**
 * Prepares the stored events of a room's stream for folding.
 * @param deniesRoom Checks whether a vendor response means "room not found".
 */
export const readRoomEvents = (stored: readonly StoredEvent[], deniesRoom: (response: VendorAnswer) => boolean): readonly RoomEvent[] =>
  stored.map(toRoomEvent).map((event) => {
    const isRoomNotFound = event.type === 'RequestRejected' && deniesRoom(event.data.vendor)
    return isRoomNotFound ? { ...event, deniesRoom: true } : event
  })
