import { randomUUID } from 'node:crypto'
import type { EventToAppend, JsonObject } from './event.js'

/**
 * Creates an event that does not belong to a room. It has only the metadata that every event needs.
 *
 * @param recordedAt An RFC 3339 timestamp.
 */
export const createNonRoomEvent = (type: string, data: JsonObject, recordedAt: string, id: string = randomUUID()): EventToAppend => ({
  id,
  type,
  data,
  metadata: { schema: 1, recordedAt },
})
