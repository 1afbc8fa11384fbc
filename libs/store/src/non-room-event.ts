import { randomUUID } from 'node:crypto'
import type { EventToAppend, JsonObject } from './event.js'

/** An event that is about no room, with the least metadata that any event has. @param recordedAt RFC 3339 */
export const createNonRoomEvent = (type: string, data: JsonObject, recordedAt: string, id: string = randomUUID()): EventToAppend => ({
  id,
  type,
  data,
  metadata: { schema: 1, recordedAt },
})
