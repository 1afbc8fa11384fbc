import { maxPendingStreamsWhenSkipping, type SkipFailureReason } from '#feed/deliveries'
import { maxConsumers, maxConsumersPerOwner, type LocateCursorResult } from '#feed'
import { isRefusal, type DriftScanState, type Refusal } from '#ledger'
import { Problem, type ProblemOptions, type ProblemType } from '#platform'
import type { SigningRefusalReason } from '#audit'
import { toVendorFailureProblem } from './vendor-problem.js'

/** Maps each service-specific error code to its details. The ledger library defines the remaining codes. */
interface ServiceRefusals {
  'nothing-to-change': object
  /** An invalid cursor. `field` names the request field that contained it. */
  'bad-place': { readonly field: string; readonly problem: Extract<LocateCursorResult, { ok: false }>['problem'] }
  'unknown-consumer': { readonly name: string }
  'consumer-of-another': { readonly name: string }
  'consumer-exists': { readonly name: string }
  'too-many-consumers': { readonly ofOne: boolean }
  'unknown-webhook': { readonly name: string }
  'webhook-of-another': { readonly name: string }
  'webhook-exists': { readonly name: string }
  'headers-required': object
  'unknown-forward': { readonly name: string }
  'not-skipped': { readonly field: string; readonly problem: SkipFailureReason }
  'bad-address': { readonly code: string; readonly message: string }
  'ack-backwards': object
  'ack-beyond-delivery': object
  'no-checkpoint': { readonly kind: SigningRefusalReason; readonly reason: string; readonly remedy: string }
  'nothing-to-acknowledge': object
  'tree-behind': object
  'tree-altered': { readonly size: number }
  'not-under-tree': { readonly eventId: string }
  'out-of-range': { readonly field: string; readonly message: string }
  'bad-field': { readonly field: string; readonly message: string }
  'drift-not-held': { readonly state: DriftScanState['state']; readonly decision: string }
  'unknown-instance': { readonly id: string }
  'instance-reporting': { readonly id: string }
  'no-gap-to-resolve': { readonly overlapping: number }
  'room-unknown-everywhere': { readonly roomId: string }
}
/** The reason why a command or query was rejected. */
export type ApiErrorResult =
  | Refusal
  | { readonly [Kind in keyof ServiceRefusals]: { readonly refused: Kind } & ServiceRefusals[Kind] }[keyof ServiceRefusals]

const subscriberNotFound = (kind: string, name: string): ProblemOptions => ({
  type: 'not-found',
  detail: `The ${kind} ${JSON.stringify(name)} was not found.`,
})

const subscriberForbidden = (kind: string, name: string): ProblemOptions => ({
  type: 'forbidden',
  detail: `The ${kind} ${JSON.stringify(name)} belongs to another credential. Use that credential, or one with the admin scope.`,
})

const invalidField = (field: string, message: string, detail = `${field} ${message}.`): ProblemOptions => ({
  type: 'invalid-request',
  detail,
  errors: { [field]: [message] },
})

/** Like `invalidField`, with a code by which the console chooses its text. */
const violatedRule = (field: string, code: string, ...texts: [message: string, detail?: string]): ProblemOptions => ({
  ...invalidField(field, ...texts),
  violations: { [field]: [{ code }] },
})

const cursorProblems: Readonly<
  Record<Extract<LocateCursorResult, { ok: false }>['problem'], { readonly type: ProblemType; readonly message: string }>
> = {
  unreadable: {
    type: 'invalid-request',
    message: 'must be a cursor from this feed, start, now, a timestamp with a time zone, or Unix milliseconds',
  },
  'another-ledger': { type: 'cursor-of-another-ledger', message: 'is a cursor from a different ledger' },
  'not-in-ledger': { type: 'cursor-not-in-ledger', message: 'points to an event that is not in this ledger' },
}

const skipProblems: Readonly<Record<SkipFailureReason, string>> = {
  lost: 'cannot be skipped, because the current delivery position is not in this ledger. Move the position first',
  'too-far': `is too far ahead: more than ${maxPendingStreamsWhenSkipping} other rooms have undelivered events before it`,
}

/** The maximum number of room IDs to list in an error message. */
const maxListedRooms = 100

const describeTimes = (at: string | undefined, knownAt: string | undefined): string =>
  [at !== undefined && `occurred by ${at}`, knownAt !== undefined && `was recorded by ${knownAt}`].filter(Boolean).join(' and ')

/** Maps each rejection reason to the problem details that are sent to the client. */
const problems: {
  readonly [Kind in ApiErrorResult['refused']]: (refusal: Extract<ApiErrorResult, { refused: Kind }>) => ProblemOptions | Problem
} = {
  'unknown-broadcast': ({ roomId, life }) => ({
    type: 'not-found',
    detail: `The ledger has no broadcast ${life} of room ${JSON.stringify(roomId)}.`,
  }),
  'unknown-room': ({ roomId, isDeleted }) => ({
    type: 'not-found',
    detail: isDeleted
      ? `The stream of room ${JSON.stringify(roomId)} was deleted in the event store, so the ledger no longer has any record of the room.`
      : `Room ${JSON.stringify(roomId)} was not found in the ledger.`,
  }),
  'room-not-known-at': ({ roomId, standpoint: { at, knownAt } }) => ({
    type: 'room-not-known-at',
    detail: `The ledger has no event for room ${JSON.stringify(roomId)} that ${describeTimes(at, knownAt)}.`,
  }),
  'unknown-operation': ({ operationId }) => ({
    type: 'not-found',
    detail: `Operation ${JSON.stringify(operationId)} was not found.`,
  }),
  'no-anomaly': ({ eventId }) => ({
    type: 'not-found',
    detail: `No anomaly was found for event ${JSON.stringify(eventId)}. To identify an anomaly, use the last ID in its \`eventIds\` array.`,
  }),
  'bad-cursor': () => invalidField('cursor', 'is not valid for this list'),
  'bad-position': () => invalidField('minPosition', 'is not a position in this ledger'),
  'inbox-backlog': () => ({
    type: 'not-caught-up',
    detail: 'The callbacks in the inbox are not recorded yet, so the ledger may be out of date. Retry shortly.',
    retryAfter: 1,
  }),
  'not-caught-up': () => ({
    type: 'not-caught-up',
    detail: 'The read model has not caught up yet. Retry shortly.',
    retryAfter: 1,
  }),
  'reason-required': () => violatedRule('reason', 'required', 'is required', 'This ledger requires a reason for every command.'),
  'nothing-to-change': () => invalidField('body', 'must contain at least one field to change', 'Include at least one field to change.'),
  'operation-removed': () => ({
    type: 'operation-removed',
    detail:
      'This Idempotency-Key was already used, but retention or a restore has removed its operation. The command was not sent again. Check the room, and use a new key if you still need the command.',
  }),
  'retry-outdated': () => ({
    type: 'retry-outdated',
    detail:
      'The vendor throttled the command with this Idempotency-Key, and it is too late to send it again: the room has changed, a later request concerns the same value, an hour has passed, or the ledger was restored or erased. Check the room, and use a new key if you still need the command.',
  }),
  'idempotency-key-reused': () => ({
    type: 'idempotency-key-reused',
    detail: 'This Idempotency-Key was already used for a different request, or on behalf of a different person. Use a new key.',
    errors: { 'Idempotency-Key': ['was already used for a different request'] },
  }),
  'not-in-quarantine': ({ eventId }) => ({ type: 'not-found', detail: `Callback ${JSON.stringify(eventId)} is not in quarantine.` }),
  'still-not-recognised': ({ why }) => ({ type: 'still-not-recognised', detail: `The callback is still not recognized: ${why}.` }),
  'precondition-failed': ({ revision }) => ({
    type: 'precondition-failed',
    detail:
      revision < 0
        ? 'The room was not found in the ledger.'
        : `The room is at revision ${revision}, and its ETag does not match If-Match. Fetch the room again, then retry with its ETag.`,
    ...(revision >= 0 && { headers: { ETag: `"${revision}"` } }),
  }),
  'other-life': ({ revision }) => ({
    type: 'precondition-failed',
    detail:
      revision < 0 ? 'The room was not found in the ledger.' : 'The broadcast that `life` names is not live, so the command was not sent.',
  }),
  'life-may-have-ended': () => ({
    type: 'not-caught-up',
    detail: 'An earlier command may have ended the broadcast that `life` names, so this one was not sent. Retry shortly.',
    retryAfter: 1,
  }),
  'conflicting-operation': ({ revision }) => ({
    type: 'precondition-failed',
    detail:
      "Another requester's command would change the same value, and is not confirmed yet. Fetch the room again, check its pendingOperations, then retry with its ETag.",
    headers: { ETag: `"${revision}"` },
  }),
  'by-vendor': ({ failure }) => toVendorFailureProblem(failure),
  'account-in-use': ({ roomIds }) => ({
    type: 'account-in-use',
    detail: `The account is in use in ${roomIds.length} room(s): ${roomIds.slice(0, maxListedRooms).join(', ')}${roomIds.length > maxListedRooms ? ' …' : ''}. Transfer or destroy those rooms first, or remove the account from their seats, admins, and text. If it has already left, run a reconciliation check with POST /v1/rooms/{roomId}/reconcile. If a room has just ended without its destroy callback, wait five minutes. A dry run gives each room's cause.`,
    roomIds: roomIds.slice(0, maxListedRooms),
    errors: { account: roomIds.slice(0, maxListedRooms).map((roomId) => `is in use in room ${roomId}`) },
  }),
  'mentions-undecided': ({ mentions }) => ({
    type: 'mentions-undecided',
    detail: `Other people's data mentions the account ${mentions.total} time(s), perhaps by chance, so nothing was erased. Review the mentions, and repeat the request with "mentions": "replace" or "keep".`,
    mentions,
    errors: { mentions: ['must be replace or keep, because other data mentions the account'] },
  }),
  'admin-account': () => ({
    type: 'account-in-use',
    detail: 'The account is LIVE_ADMIN_ACCOUNT, which the ledger uses to send every command to the vendor. It cannot be erased.',
    errors: { account: ['is LIVE_ADMIN_ACCOUNT'] },
  }),
  'decisions-unconfirmed': () => ({
    type: 'decisions-unconfirmed',
    detail:
      'Nothing was erased, because legal holds may have been lost. Place any missing holds, call POST /v1/retention/resume, and try again.',
  }),
  'reason-names-account': () => violatedRule('reason', 'namesAccount', 'must not contain the account, because it is stored permanently'),
  'account-is-placeholder': () => violatedRule('account', 'isPlaceholder', 'is the placeholder of an account that has been erased'),
  'headers-required': () =>
    violatedRule(
      'headers',
      'headersRequired',
      'must be given for a move to another origin, which never gets the current ones. Send the headers for the new URL, or {} for none. On the command line, use --headers-file, with an empty file for none',
    ),
  'legal-hold': ({ holdIds, roomIds }) => ({
    type: 'legal-hold',
    detail: `The erasure would change events that are under ${holdIds.length} legal hold(s), in ${roomIds.length} room(s), so nothing was changed. Repeat the request after their release.`,
    holdIds,
    roomIds: roomIds.slice(0, maxListedRooms),
  }),
  'erasure-running': ({ erasureId }) => ({
    type: 'erasure-running',
    detail: `Erasure ${erasureId} is already changing these events, and cannot be stopped. To preserve what remains, place the hold when the erasure is done.`,
  }),
  'rewrite-running': () => ({
    type: 'not-caught-up',
    detail: 'An erasure or retention is rewriting events, so a copy of them would not be consistent yet. Retry when it has finished.',
    retryAfter: 5,
  }),
  'unknown-hold': ({ holdId }) => ({ type: 'not-found', detail: `Legal hold ${JSON.stringify(holdId)} was not found.` }),
  'unknown-erasure': ({ erasureId }) => ({ type: 'not-found', detail: `Erasure ${JSON.stringify(erasureId)} was not found.` }),
  'drift-not-held': ({ state, decision }) => ({
    type: 'drift-not-held',
    detail:
      state === 'held'
        ? 'The list of missing rooms has changed since you reviewed it. Review it again with GET /v1/drift.'
        : `There is nothing to ${decision}, because the drift scan is not waiting for a decision (current state: ${state}).`,
  }),
  'unknown-instance': ({ id }) => ({
    type: 'not-found',
    detail: `The instance ${JSON.stringify(id)} was not found. See silentInstances in GET /v1/status.`,
  }),
  'instance-reporting': ({ id }) => ({
    type: 'instance-reporting',
    detail: `The instance ${id} is still reporting, so it is not gone. Stop it first.`,
  }),
  'no-gap-to-resolve': ({ overlapping }) => ({
    type: 'no-gap-to-resolve',
    detail:
      overlapping === 0
        ? 'This period has no coverage gap. GET /v1/coverage lists the gaps.'
        : 'The coverage gaps in this period continue, or extend beyond it. Wait until they have ended, and choose a period that contains them.',
  }),
  'room-unknown-everywhere': ({ roomId }) => ({
    type: 'not-found',
    detail: `Room ${JSON.stringify(roomId)} was not found at the vendor or in the ledger.`,
  }),

  'bad-place': ({ field, problem }) => {
    const { type, message } = cursorProblems[problem]
    return problem === 'unreadable' ? violatedRule(field, 'isPosition', message) : { ...invalidField(field, message), type }
  },
  'unknown-consumer': ({ name }) => subscriberNotFound('consumer', name),
  'consumer-of-another': ({ name }) => subscriberForbidden('consumer', name),
  // Use the same message regardless of who owns the consumer, so that a caller cannot discover the settings of a consumer that belongs to
  // another client.
  'consumer-exists': ({ name }) => ({
    type: 'consumer-exists',
    detail: `The consumer ${JSON.stringify(name)} already exists with different settings (from, types), or belongs to another credential.`,
  }),
  'too-many-consumers': ({ ofOne }) => ({
    type: 'too-many-consumers',
    detail: ofOne
      ? `Too many consumers for this credential (limit: ${maxConsumersPerOwner}). Delete consumers that you no longer use.`
      : `Too many consumers (limit: ${maxConsumers}).`,
    retryAfter: 60,
  }),
  'unknown-webhook': ({ name }) => subscriberNotFound('webhook', name),
  'webhook-of-another': ({ name }) => subscriberForbidden('webhook', name),
  'webhook-exists': ({ name }) => ({
    type: 'webhook-exists',
    detail: `The webhook ${JSON.stringify(name)} already exists with different settings, or belongs to another credential. To change its URL, call POST /v1/webhooks/${name}/move, or run room-ledger webhooks move. To replace its headers, call POST /v1/webhooks/${name}/headers, or run room-ledger webhooks headers. Otherwise, use a different name. Deleting a webhook drops its undelivered events, so to change types, roomId, or batch, follow docs/reference/webhooks.md#changing-a-filter-or-batch.`,
  }),
  'unknown-forward': ({ name }) => ({ type: 'not-found', detail: `The backend ${JSON.stringify(name)} was not found.` }),
  'not-skipped': ({ field, problem }) => invalidField(field, skipProblems[problem]),
  'bad-address': ({ code, message }) => ({ ...violatedRule('url', code, message), type: 'address-not-allowed' }),
  'ack-backwards': () => ({ type: 'ack-backwards', detail: 'cursor is before the last event that the consumer acknowledged.' }),
  'ack-beyond-delivery': () => ({ type: 'ack-beyond-delivery', detail: 'cursor is after the last event that the consumer received.' }),

  'no-checkpoint': ({ kind, reason, remedy }) => {
    const detail = `Cannot sign a checkpoint: ${reason}. ${remedy}.`
    if (kind === 'inconsistent') {
      return { type: 'ledger-inconsistent', detail }
    }
    return { type: kind === 'behind' ? 'not-caught-up' : 'not-ready', detail, retryAfter: 5 }
  },
  'nothing-to-acknowledge': () => ({
    type: 'nothing-to-acknowledge',
    detail: 'The log is consistent with all known checkpoints, so there is no data loss to acknowledge.',
  }),
  'tree-behind': () => ({
    type: 'not-caught-up',
    detail: 'The Merkle tree has not caught up with the log yet. Retry shortly.',
    retryAfter: 5,
  }),
  'tree-altered': ({ size }) => ({
    type: 'ledger-inconsistent',
    detail: `The log does not match the signed checkpoint of size ${size}.`,
  }),
  'not-under-tree': ({ eventId }) => ({ type: 'not-found', detail: `The event ${JSON.stringify(eventId)} is not in the Merkle tree.` }),
  'out-of-range': ({ field, message }) => invalidField(field, message),
  'bad-field': ({ field, message }) => invalidField(field, message),
}

/**
 * Returns the result of a successful command or query.
 * @throws Problem that describes the reason, if the command or query was rejected.
 */
export const unwrapOrThrow = <Result>(result: Result): Exclude<Result, { readonly refused: string }> => {
  if (!isRefusal(result)) {
    return result as Exclude<Result, { readonly refused: string }>
  }
  const refusal = result as ApiErrorResult
  const problem = (problems[refusal.refused] as (refusal: ApiErrorResult) => ProblemOptions | Problem)(refusal)
  throw problem instanceof Problem ? problem : new Problem(problem)
}
