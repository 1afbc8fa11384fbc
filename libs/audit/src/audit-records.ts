import { v5 } from 'uuid'
import { createNonRoomEvent, appendPastForeignEvents, type EventStore, type JsonObject } from '#store'

const eventIdNamespace = '5d0a4f52-6a2b-5f0e-8f67-2f1b0f6c3a90'

/**
 * One of the audit log's own events, such as a checkpoint. Its event ID is derived from `identity`. A retry therefore reuses the same ID,
 * while a different record at the same revision gets a different ID.
 */
type AuditRecord = Readonly<{ type: string; data: JsonObject; recordedAt: string; identity: string }>

/**
 * Appends one of the audit log's own records, such as a key or a checkpoint, at the given revision. If another program's events
 * occupy that revision, the record follows them.
 * @returns The record's revision, or undefined if another instance has appended a record first.
 * @throws StoreUnavailableError
 */
export const appendAuditRecord = async (
  store: EventStore,
  stream: string,
  revision: number,
  record: AuditRecord,
): Promise<number | undefined> => {
  const { type, data, recordedAt, identity } = record
  const event = createNonRoomEvent(type, data, recordedAt, v5(JSON.stringify([type, revision, identity]), eventIdNamespace))
  const result = await appendPastForeignEvents(store, stream, [event], revision - 1)
  return result.ok ? result.revision : undefined
}
