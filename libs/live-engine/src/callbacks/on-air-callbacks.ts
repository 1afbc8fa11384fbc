/**
 * Reads the bodies of the seat and member callbacks, and the seat list of the REST API (see https://trtc.io/document/64424,
 * https://trtc.io/document/64425, https://trtc.io/document/64427).
 */
import type { Actor, CallbackEvidence, OnAirReport, Seat } from '#room'
import { coerceToString, type FieldReader } from '../translate/field-reader.js'
import type { OccurrenceTime } from '../translate/time.js'
import type { VendorObject } from '../wire/json.js'
import type { QuarantineReason } from './quarantine-reason.js'

interface CallbackDetails extends OccurrenceTime {
  readonly actor: Actor
  /** The vendor's names of the fields that were ignored because their values had the wrong type. */
  readonly ignored: readonly string[]
}

export type SeatsCallback = Extract<OnAirReport, { type: 'SeatsChanged' }> &
  CallbackDetails & { readonly id: string; readonly callback: CallbackEvidence }

/** A callback that reports members going online or offline. It omits the raw body, because viewers' account IDs must never be stored. */
export type PresenceCallback = Extract<OnAirReport, { type: 'PresenceChanged' }> & CallbackDetails

/** A member callback that cannot be parsed. The caller uses `accounts` to decide whether the raw body may be stored. */
export interface InvalidPresenceCallback extends QuarantineReason {
  readonly type: 'InvalidPresence'
  readonly roomId: string | undefined
  /** Every account that the body names, or undefined if the body may name accounts that cannot be identified. */
  readonly accounts: readonly string[] | undefined
  readonly callback: CallbackEvidence
}

export type OnAirCallback = SeatsCallback | PresenceCallback | InvalidPresenceCallback

/**
 * Reads `SeatList`. If any seat is unreadable, this records a validation error and returns undefined, so that a seat with an unreadable
 * account ID is never mistaken for a free seat.
 */
export const readSeatList = (body: FieldReader): readonly Seat[] | undefined => {
  const seats = body.objects('SeatList')?.map(readSeat)
  if (!seats) {
    return body.addProblem('SeatList is required')
  }
  return seats.every((seat) => seat !== undefined) ? seats : undefined
}

const readSeat = (seat: FieldReader): Seat | undefined => {
  const index = seat.integer('Index')
  if (index === undefined || index < 0) {
    return seat.addProblem('every seat needs an Index of 0 or more')
  }
  const account = seat.value('Member_Account', (value) => coerceToString(value) ?? seat.addProblem('Member_Account must be an account'))
  return { index, account: account || null }
}

/** Lists the account IDs in `MemberList`. An entry is undefined if the account ID is unreadable. */
const readMemberAccounts = (body: FieldReader): readonly (string | undefined)[] | undefined =>
  body.objects('MemberList')?.map((member) => member.account('Member_Account'))

const memberCallbackFields = new Set(['CallbackCommand', 'RoomId', 'EventType', 'EventCause', 'MemberList', 'EventTime'])

/**
 * Lists every account that a member callback names. Returns undefined if the list may be incomplete, because the body has an undocumented
 * field or `MemberList` is unreadable.
 */
export const listAccountsInCallback = (content: VendorObject, body: FieldReader): readonly string[] | undefined => {
  if (Object.keys(content).some((field) => !memberCallbackFields.has(field))) {
    return undefined
  }
  const accounts = 'MemberList' in content ? readMemberAccounts(body) : []
  return accounts?.every((account) => account !== undefined) ? accounts : undefined
}

/**
 * Reads which members went online or offline. If that information is missing or invalid, records a validation error and returns undefined.
 */
export const readPresence = (body: FieldReader): Omit<PresenceCallback['data'], 'roomId'> | undefined => {
  const accounts = readMemberAccounts(body)
  if (!accounts) {
    return body.addProblem('MemberList is required')
  }
  if (!accounts.every((account) => account !== undefined)) {
    return body.addProblem('every member needs a Member_Account')
  }
  const eventType = body.text('EventType')?.toLowerCase()
  if (eventType !== 'online' && eventType !== 'offline') {
    return body.addProblem('EventType must be Online or Offline')
  }
  return { accounts: [...new Set(accounts)], online: eventType === 'online', cause: body.text('EventCause') || null }
}
