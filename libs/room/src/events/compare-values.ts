/** Compares the values of a room that two reports have. */
import type { Fact, RoomInfo } from './events.js'

/** A room's state according to a reconciliation check or the ledger. An omitted field was not reported. */
export interface ObservedRoom {
  readonly exists: boolean
  readonly owner?: string | null
  readonly info?: RoomInfo
}

/** Returns the fields of `requested` that have the same value in `reported`. */
export const getMatchingFields = (requested: RoomInfo, reported: RoomInfo): readonly string[] =>
  getSharedFields(requested, reported).filter((field) => isSameValue(requested[field], reported[field]))

/** Returns the fields that appear in both `requested` and `reported` but cannot be compared, because one of the two values was erased. */
export const getErasedFields = (requested: RoomInfo, reported: RoomInfo): readonly string[] =>
  getSharedFields(requested, reported).filter((field) => requested[field] === null || reported[field] === null)

/** Returns the fields that appear in both `requested` and `reported`, whether or not their values match. */
export const getSharedFields = (requested: RoomInfo, reported: RoomInfo): readonly (keyof RoomInfo)[] =>
  (Object.keys(requested) as (keyof RoomInfo)[]).filter((field) => reported[field] !== undefined)

/** A callback can say `TakeSeatMode: None`, which no read returns. It does not tell which mode the room has. */
export const withoutUnknownSeatMode = (info: RoomInfo): RoomInfo => {
  if (info.takeSeatMode !== 'None') {
    return info
  }
  const { takeSeatMode: _, ...otherFields } = info
  return otherFields
}

/** True for a value that the vendor may leave out instead of sending it. */
export const isEmptyValue = (value: unknown): boolean => value === '' || value === 0 || (Array.isArray(value) && value.length === 0)

/** Compares two field values, which are scalars or short lists of integers. */
export const isSameValue = (a: unknown, b: unknown): boolean =>
  Array.isArray(a) && Array.isArray(b) ? a.length === b.length && a.every((value, i) => value === b[i]) : a === b

/** True if the room state that the vendor returned is inconsistent with the event. */
export const contradicts = ({ exists, owner, info = {} }: ObservedRoom, fact: Fact): boolean => {
  switch (fact.type) {
    case 'RoomDestroyed':
      return exists
    case 'RoomCreated':
      return !exists
    case 'OwnerChanged':
      return exists && typeof owner === 'string' && owner !== fact.data.to
    case 'RoomUpdated':
      return (
        exists &&
        getSharedFields(withoutUnknownSeatMode(fact.data.info), withoutUnknownSeatMode(info)).some(
          (field) => !isSameValue(info[field], fact.data.info[field]),
        )
      )
    default:
      return false
  }
}
