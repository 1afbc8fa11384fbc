import { emptiedEventType } from '../state/emptied-lives.js'
import { onAirEventRules, roomEventRules } from './event-rules.js'
import { currentSchemaVersion } from '../events/events.js'
import { findInvalidField, isString, isTime, objectWith, optional, optionalString, type FieldChecks, type Fields } from './field-checks.js'
import { listChecks, type FieldRules } from './field-rules.js'
import type { StoredEvent } from '../events/room-stream.js'

type ChecksByType = ReadonlyMap<string, FieldChecks>

const toChecksByType = (rulesByType: Readonly<Record<string, FieldRules>>): ChecksByType =>
  new Map(Object.entries(rulesByType).map(([type, rules]) => [type, listChecks(rules)]))
const roomDataChecks = toChecksByType(roomEventRules)
const onAirDataChecks = toChecksByType(onAirEventRules)

const metadataChecks: FieldChecks = Object.entries({
  schema: (value: unknown) => Number.isInteger(value) && (value as number) >= 1,
  occurredAt: isTime,
  recordedAt: isTime,
  source: isString,
  timeSource: isString,
  actor: objectWith({ kind: isString, id: isString }),
  occurredAfter: optional(isTime),
  claimedAt: optionalString,
  clockOffsetMs: optional(Number.isSafeInteger),
  mayLackPresence: optional((value) => value === true),
  operationId: optionalString,
  callback: optional(objectWith({ command: isString, body: isString, receivedAt: optional(isTime) })),
})

/** The checks for the metadata fields that remain after the retention policy has deleted an event's content. */
const emptiedMetadataChecks: FieldChecks = Object.entries({
  recordedAt: isTime,
  erasure: objectWith({ id: isString, commitment: isString }),
})

/**
 * Checks that an event has the metadata fields that all releases write to audited streams.
 * @returns A description of the problem, or undefined if the metadata is valid. The description never includes event content.
 */
export const findMetadataDefect = ({ type, metadata }: Pick<StoredEvent, 'type' | 'metadata'>): string | undefined => {
  const field = findInvalidField(metadata as Fields, type === emptiedEventType ? emptiedMetadataChecks : metadataChecks)
  return field === undefined ? undefined : `metadata.${field} is missing or invalid`
}

/**
 * Checks whether an event in a room's stream could have been written by the ledger. Events that fail this check are ignored, so it must
 * accept everything that any release has written.
 * @returns A description of the problem, or undefined if the event is valid. The description never includes event content.
 */
export const findRoomEventDefect = (roomId: string, event: StoredEvent): string | undefined => findDefect(roomId, event, roomDataChecks)

/** Works like `findRoomEventDefect`, for a room's on-air stream. */
export const findOnAirEventDefect = (roomId: string, event: StoredEvent): string | undefined => findDefect(roomId, event, onAirDataChecks)

const findDefect = (roomId: string, event: StoredEvent, dataChecksByType: ChecksByType): string | undefined => {
  const metadataDefect = findMetadataDefect(event)
  const { schema, erasure } = event.metadata as Fields
  // Do not validate the data of an event from a newer release, because its shape is unknown. `toRoomEvent` throws an error for such an
  // event, which is safer than silently ignoring it.
  if (metadataDefect !== undefined || Number(schema) > currentSchemaVersion || event.type === emptiedEventType) {
    return metadataDefect
  }
  const checks = dataChecksByType.get(event.type)
  if (!checks) {
    return 'the event type is unknown'
  }
  const data = event.data as Fields
  const field = findInvalidField(data, checks)
  if (field !== undefined) {
    return `data.${field} is missing or invalid`
  }
  const { roomId: roomIdInData = roomId } = data
  // A room ID can contain an erased account ID. The stream name and the event data are rewritten separately, so their room IDs may differ.
  const isRenamed = erasure !== undefined && [roomId, String(roomIdInData)].some((id) => id.includes('erased:'))
  const isOfAnotherRoom = roomIdInData !== roomId && !isRenamed
  return isOfAnotherRoom ? 'data.roomId names another room' : undefined
}
