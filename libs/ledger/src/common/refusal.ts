import type { VendorFailure } from '#live-engine'
import type { PointInTimeFilter } from '#room'

interface Refusals {
  /** `isDeleted` is true if the room's stream was deleted from the store. */
  'unknown-room': { readonly roomId: string; readonly isDeleted?: boolean }
  'unknown-broadcast': { readonly roomId: string; readonly life: number }
  'room-not-known-at': { readonly roomId: string; readonly standpoint: PointInTimeFilter }
  'unknown-operation': { readonly operationId: string }
  /** The event has no anomalies of the requested kinds. */
  'no-anomaly': { readonly eventId: string }
  'bad-cursor': object
  'bad-position': object
  'not-caught-up': object
  'inbox-backlog': object
  'reason-required': object
  'idempotency-key-reused': object
  /** The idempotency key was used, but retention or a restore has removed its operation. */
  'operation-removed': object
  /** The vendor throttled the key's command, but sending it again could undo a later decision or repeat a lost attempt. */
  'retry-outdated': object
  'not-in-quarantine': { readonly eventId: string }
  'still-not-recognised': { readonly why: string }
  /**
   * `roomIds` lists the rooms that still use the account. New events in those rooms would store the account ID again right after an
   * erasure.
   */
  'account-in-use': { readonly roomIds: readonly string[] }
  /** Other people's data mentions the account, and the request does not say what to do with that. */
  'mentions-undecided': {
    readonly mentions: {
      readonly total: number
      readonly items: readonly { readonly roomId: string | null; readonly field: string; readonly excerpt: string }[]
    }
  }
  'reason-names-account': object
  'account-is-placeholder': object
  /** The account is the one that this service uses to call the vendor. */
  'admin-account': object
  /** Legal holds may have been lost, and no administrator has confirmed them since. */
  'decisions-unconfirmed': object
  /** An erasure would change events that these legal holds cover. */
  'legal-hold': { readonly holdIds: readonly string[]; readonly roomIds: readonly string[] }
  /** A legal hold would cover events that this erasure is changing. */
  'erasure-running': { readonly erasureId: string }
  /** An erasure or a retention batch has not written all its records yet. */
  'rewrite-running': object
  'unknown-hold': { readonly holdId: string }
  'unknown-erasure': { readonly erasureId: string }
  /** `revision` is -1 if the room is unknown. */
  'precondition-failed': { readonly revision: number }
  'other-life': { readonly revision: number }
  /** The broadcast that `life` names has a destroy command that is not resolved yet. */
  'life-may-have-ended': { readonly revision: number }
  /** `If-Match` has the current revision, but another requester's open operation would change the same value. */
  'conflicting-operation': { readonly revision: number }
  /** The vendor rejected the call or did not respond, or the call was never sent. */
  'by-vendor': { readonly failure: VendorFailure }
}

/** An expected failure. It is returned as a value instead of thrown, and each app decides how to present it to its clients. */
export type Refusal = { readonly [Kind in keyof Refusals]: { readonly refused: Kind } & Refusals[Kind] }[keyof Refusals]

export const isRefusal = <Result>(result: Result): result is Extract<Result, { readonly refused: string }> =>
  typeof result === 'object' && result !== null && 'refused' in result
