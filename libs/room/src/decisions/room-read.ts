/** A read of a room from the vendor, and how its time relates to the ledger's events. */
import type { UnchangedRoomObservation } from './occurred-after.js'
import { findFirstFactOfOpenLife, wasRecreated, type CreateTimes } from './recreated-room.js'
import type { ObservedRoom } from '../events/compare-values.js'
import type { RecordedFact, RoomInfo } from '../events/events.js'
import type { RoomState } from '../state/room-state.js'
import { isPlausibleTime } from '../time/timeline.js'
import { addMilliseconds } from '../time/timestamps.js'
import { estimateErrorMs, getVendorRequestTime, type RequestTimes } from '../time/vendor-time.js'

/** When the vendor was read. */
export interface ReadTimes {
  /** When the request was sent to the vendor, according to our clock. */
  readonly sentAt: string
  /** The earliest and the latest time that the vendor's clock can have shown during the read. Default: `sentAt`. */
  readonly vendorTime?: { readonly earliest: string; readonly latest: string } | undefined
  /** The revision of the last event that was known before the request. Without it, recording times decide, which instances can differ on. */
  readonly knownRevision?: number | undefined
}

export const getEarliestReadTime = ({ sentAt, vendorTime }: ReadTimes): string => vendorTime?.earliest ?? sentAt
export const getLatestReadTime = ({ sentAt, vendorTime }: ReadTimes): string => vendorTime?.latest ?? sentAt

/** True if an event was recorded after the request began, so that it may be newer than the response. */
export const isRecordedSinceRead = ({ sentAt, knownRevision }: ReadTimes, revision: number, recordedAt: string): boolean =>
  knownRevision === undefined ? recordedAt >= sentAt : revision > knownRevision

/** True if any fact was recorded after the request began. */
export const isReadOvertaken = (read: ReadTimes, { factRevision, heardAt }: RoomState): boolean =>
  isRecordedSinceRead(read, factRevision, heardAt)

export const isKnownBeforeRead = (read: ReadTimes, { revision, metadata }: RecordedFact): boolean =>
  !isRecordedSinceRead(read, revision, metadata.recordedAt)

/** The result of reading a room from the vendor in a reconciliation check. */
export interface Observation extends ObservedRoom, CreateTimes, ReadTimes {
  readonly roomId: string
  readonly owner?: string
  /**
   * True once the drift scan has waited for callbacks, and removed the values that they may have outdated. Facts that were recorded since
   * the read then do not overrule it.
   */
  readonly hasPassedGracePeriod?: boolean
  /** How old the responses to earlier checks may have been, which widens the bounds of a finding. Default: 0. */
  readonly maxReadLagMs?: number
  /** The operation that this reconciliation check is meant to resolve, if any. */
  readonly operationId?: string
  /** True if the read must be stored even if it shows nothing new. */
  readonly isRequired?: boolean
  /** The most recent reconciliation check that found no change. Any change found now must have happened after that check. */
  readonly previousCheck?: UnchangedRoomObservation | undefined
  /** Returns a deterministic event ID for `name`. Each event from the same reconciliation check must use a different name. */
  readonly eventId: (name: string) => string
}

export type RoomField = 'owner' | keyof RoomInfo

export const selectValues = (
  { owner, info, ...read }: Observation,
  keepsOwner: boolean,
  keepsField: (field: keyof RoomInfo) => boolean,
): Observation => ({
  ...read,
  ...(keepsOwner && owner !== undefined && { owner }),
  ...(info && { info: Object.fromEntries(Object.entries(info).filter(([field]) => keepsField(field as keyof RoomInfo))) }),
})

/** Returns the read without some of its values. */
export const withoutFields = (read: Observation, fields: readonly RoomField[]): Observation =>
  fields.length === 0 ? read : selectValues(read, !fields.includes('owner'), (field) => !fields.includes(field))

/** True if the vendor's room has a plausible `CreateTime`, and is not the open life. */
export const isNewerRoom = (state: RoomState, observation: Observation): boolean => {
  const { createdAt } = observation
  return createdAt !== undefined && isPlausibleTime(createdAt, getEarliestReadTime(observation)) && wasRecreated(state, observation)
}

/** True if the vendor's room was created after a request, which therefore went to an earlier one. */
export const isCreatedAfterRequest = (state: RoomState, request: RequestTimes, observation: Observation): boolean => {
  const { createdAt } = observation
  if (createdAt === undefined || !isPlausibleTime(createdAt, getEarliestReadTime(observation))) {
    return false
  }
  const requestedAt = getVendorRequestTime(request)
  if (wasRecreated(state, observation)) {
    // `CreateTime` is rounded down to a whole second.
    return requestedAt < addMilliseconds(createdAt, 1000)
  }
  // Only the times show that there was an earlier room, so they must leave no doubt. A command often directly follows a create.
  return !hasOpenLifeFrom(state, request) && addMilliseconds(requestedAt, estimateErrorMs) < createdAt
}

/** True if the ledger has an open life, unless only a check after the request found it. */
const hasOpenLifeFrom = (state: RoomState, { requestedAt }: RequestTimes): boolean => {
  const { source, recordedAt = '' } = findFirstFactOfOpenLife(state)?.metadata ?? {}
  return state.life?.status === 'active' && !(source === 'reconciliation' && recordedAt > requestedAt)
}
