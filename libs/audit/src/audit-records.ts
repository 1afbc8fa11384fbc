import { v5 } from 'uuid'
import { createNonRoomEvent, type EventStore, type JsonObject } from '#store'

const namespace = '5d0a4f52-6a2b-5f0e-8f67-2f1b0f6c3a90'

/** `identity` distinguishes it from others that could stand there. The id follows from it, so that a repeated append adds nothing. */
type OwnRecord = Readonly<{ type: string; data: JsonObject; recordedAt: string; identity: string }>

/**
 * Writes a record of the log about itself (a key, a checkpoint) as the event of this revision.
 * @returns false when another instance has written one there
 * @throws StoreUnavailable
 */
export const appendAuditRecord = async (store: EventStore, stream: string, revision: number, record: OwnRecord): Promise<boolean> => {
  const { type, data, recordedAt, identity } = record
  const event = createNonRoomEvent(type, data, recordedAt, v5(JSON.stringify([type, revision, identity]), namespace))
  return (await store.append(stream, [event], revision === 0 ? 'noStream' : revision - 1)).ok
}
