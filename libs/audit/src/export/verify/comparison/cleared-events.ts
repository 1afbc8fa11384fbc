// The two cases in which an event may lose all of its content.
import { parseRestoreRecord } from '#audit/proofs'
import {
  emptiedEventType,
  fieldChecks,
  findMetadataDefect,
  findOnAirEventDefect,
  findRoomEventDefect,
  getRoomIdOfStream,
  roomStreamPrefix,
} from '#room'
import type { EventContent } from './field-kinds.js'

const hasOnlyFields = (value: object, names: readonly string[]): boolean => Object.keys(value).every((name) => names.includes(name))

/** True if retention can have left `after` of `before`. It never empties the access log, or the records of erasures, holds, and restores. */
export const isEmptiedByRetention = (before: EventContent, { type, data, metadata }: EventContent): boolean => {
  const hasLifeCount = hasOnlyFields(data, ['lives', 'until']) && Number.isInteger(data['lives']) && fieldChecks.isTime(data['until'])
  return (
    type === emptiedEventType &&
    /^(room|onAir|callbackKept|callbackQuarantine)-/.test(before.stream) &&
    (hasOnlyFields(data, []) || hasLifeCount) &&
    hasOnlyFields(metadata, ['schema', 'recordedAt', 'erasure'])
  )
}

/** Outside rooms, these are the events that the ledger writes. */
const recordTypePattern =
  /^(AuditAccessed|Callback(Kept|Quarantined|Replayed)|Erasure(Requested|Completed)|SubjectErased|LegalHold(Placed|Released)|Emptied)$/

const isForeign = (event: EventContent): boolean => {
  const roomId = getRoomIdOfStream(event.stream)
  if (roomId !== undefined) {
    return (event.stream.startsWith(roomStreamPrefix) ? findRoomEventDefect : findOnAirEventDefect)(roomId, event) !== undefined
  }
  return !parseRestoreRecord(event) && (findMetadataDefect(event) !== undefined || !recordTypePattern.test(event.type))
}

/** The ledger ignores an event that another program wrote to its streams, and an erasure clears such an event completely. */
export const isClearedForeignEvent = (before: EventContent, { data, metadata }: EventContent): boolean =>
  hasOnlyFields(data, []) && hasOnlyFields(metadata, ['recordedAt', 'erasure']) && isForeign(before)
