import type { VendorFailure } from '#live-engine'
import type { AsOf } from '#room'

interface Refusals {
  /** `isDeleted`: somebody deleted its record at the store. */
  'unknown-room': { readonly roomId: string; readonly isDeleted?: boolean }
  'room-not-known-at': { readonly roomId: string; readonly standpoint: AsOf }
  'unknown-operation': { readonly operationId: string }
  /** No anomaly, or none of that kind, has this as its odd event. */
  'no-anomaly': { readonly eventId: string }
  'bad-cursor': object
  'bad-position': object
  'not-caught-up': object
  'reason-required': object
  'idempotency-key-reused': object
  'not-in-quarantine': { readonly eventId: string }
  'still-not-recognised': { readonly why: string }
  /** Rooms that would bring the account back at once. */
  'account-in-use': { readonly roomIds: readonly string[] }
  'reason-names-account': object
  'unknown-erasure': { readonly erasureId: string }
  /** -1: the room is not known. */
  'precondition-failed': { readonly revision: number }
  /** The vendor did not do it, did not answer, or was not asked. */
  'by-vendor': { readonly failure: VendorFailure }
}

/** Why something is not done, or not shown. It is expected, so it is a value and no error; what a client reads of it is up to the app. */
export type Refusal = { readonly [Kind in keyof Refusals]: { readonly refused: Kind } & Refusals[Kind] }[keyof Refusals]

export const isRefusal = <Answer>(answer: Answer): answer is Extract<Answer, { readonly refused: string }> =>
  typeof answer === 'object' && answer !== null && 'refused' in answer
