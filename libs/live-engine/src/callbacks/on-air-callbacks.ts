/** Reads the bodies of the seat and member callbacks, and the seat list of the REST API (vendor docs: trtc 64424, 64425, 64427). */
import type { Actor, CallbackEvidence, OnAirReport, Seat } from '#room'
import { coerceToString, type FieldReader } from '../translate/field-reader.js'
import type { OccurrenceTime } from '../translate/time.js'

interface CallbackDetails extends OccurrenceTime {
  readonly actor: Actor
  /** The vendor's names of the fields that were ignored because their values had the wrong type. */
  readonly ignored: readonly string[]
}

export type SeatsCallback = Extract<OnAirReport, { type: 'SeatsChanged' }> &
  CallbackDetails & { readonly id: string; readonly callback: CallbackEvidence }

/** It has no body, because the body may name viewers, who are never stored. */
export type PresenceCallback = Extract<OnAirReport, { type: 'PresenceChanged' }> & CallbackDetails

/** A member callback that cannot be read. Whether its body may be stored depends on the accounts that it names. */
export interface InvalidPresenceCallback {
  readonly type: 'InvalidPresence'
  readonly why: string
  readonly roomId: string | undefined
  /** One item for each listed member. It is undefined if the member's account cannot be read. */
  readonly accounts: readonly (string | undefined)[]
  readonly callback: CallbackEvidence
}

export type OnAirCallback = SeatsCallback | PresenceCallback | InvalidPresenceCallback

/** Returns undefined and records a problem if a seat cannot be read. An unreadable account must not be mistaken for a free seat. */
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

/** Lists the accounts in `MemberList`. An item is undefined if it cannot be read. */
export const readMemberAccounts = (body: FieldReader): readonly (string | undefined)[] | undefined =>
  body.objects('MemberList')?.map((member) => member.account('Member_Account'))

/** Returns undefined and records a problem if the body does not say who went online or offline. */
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
