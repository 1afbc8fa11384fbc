import { maxStreamsPassedBySkip, type SkipFailureReason } from '#feed/deliveries'
import { maxConsumers, maxConsumersPerOwner, type LocateCursorResult } from '#feed'
import { isRefusal, type DriftState, type Refusal } from '#ledger'
import { Problem, type ProblemOptions, type ProblemType } from '#platform'
import type { CheckpointRefusalKind } from '#audit'
import { toVendorFailureProblem } from './vendor-problem.js'

/** Details of the refusals of the feed, the webhooks and the audit. */
interface More {
  'nothing-to-change': object
  /** `field`: what holds the place. */
  'bad-place': { readonly field: string; readonly problem: Extract<LocateCursorResult, { ok: false }>['problem'] }
  'unknown-consumer': { readonly name: string }
  'consumer-of-another': { readonly name: string }
  'consumer-exists': { readonly name: string }
  'too-many-consumers': { readonly ofOne: boolean }
  'unknown-webhook': { readonly name: string }
  'webhook-of-another': { readonly name: string }
  'webhook-exists': { readonly name: string }
  'unknown-forward': { readonly name: string }
  'not-skipped': { readonly field: string; readonly problem: SkipFailureReason }
  'bad-address': { readonly message: string }
  'ack-backwards': object
  'ack-beyond-delivery': object
  'no-checkpoint': { readonly kind: CheckpointRefusalKind; readonly reason: string }
  'tree-behind': object
  'tree-altered': { readonly size: number }
  'not-under-tree': { readonly eventId: string }
  'out-of-range': { readonly field: string; readonly message: string }
  'bad-field': { readonly field: string; readonly message: string }
  'drift-not-held': { readonly state: DriftState['state']; readonly decision: string }
  'room-unknown-everywhere': { readonly roomId: string }
}
/** Why a use case refused a request. */
export type ApiRefusal = Refusal | { readonly [Kind in keyof More]: { readonly refused: Kind } & More[Kind] }[keyof More]

const unknownReader = (kind: string, name: string): ProblemOptions => ({
  type: 'not-found',
  detail: `There is no ${kind} ${JSON.stringify(name)}.`,
})

const readerOfAnother = (kind: string, name: string): ProblemOptions => ({
  type: 'forbidden',
  detail: `The ${kind} ${JSON.stringify(name)} belongs to another credential: only that one, or one with the scope admin, may use it.`,
})

const invalid = (field: string, message: string, detail = `${field} ${message}.`): ProblemOptions => ({
  type: 'invalid-request',
  detail,
  errors: { [field]: [message] },
})

const places: Readonly<
  Record<Extract<LocateCursorResult, { ok: false }>['problem'], { readonly type: ProblemType; readonly message: string }>
> = {
  unreadable: { type: 'invalid-request', message: 'must be a cursor of this feed, start, now or a time' },
  'another-ledger': { type: 'cursor-of-another-ledger', message: 'is a cursor of another ledger' },
  'not-in-ledger': { type: 'cursor-not-in-ledger', message: 'names an event that this ledger does not hold' },
}

const skipProblems: Readonly<Record<SkipFailureReason, string>> = {
  lost: 'cannot be skipped: this ledger does not hold the place that deliveries have reached; move that first',
  'too-far': `is too far ahead: events of more than ${maxStreamsPassedBySkip} other rooms wait before it`,
}

/** Rooms that a problem names. */
const maxNamed = 100

/** Maps every refusal to the problem that the client gets. */
const problems: {
  readonly [Kind in ApiRefusal['refused']]: (refusal: Extract<ApiRefusal, { refused: Kind }>) => ProblemOptions | Problem
} = {
  'unknown-room': ({ roomId, isDeleted }) => ({
    type: 'not-found',
    detail: isDeleted
      ? `Somebody deleted the record of the room ${JSON.stringify(roomId)} at the event store, as the store reports. The ledger has nothing of it any more.`
      : `The ledger does not know a room ${JSON.stringify(roomId)}.`,
  }),
  'room-not-known-at': ({ roomId, standpoint: { at, knownAt } }) => ({
    type: 'room-not-known-at',
    detail:
      `Nothing of the room ${JSON.stringify(roomId)}` +
      (at === undefined ? '' : ` had happened by ${at}`) +
      (at === undefined || knownAt === undefined ? '' : ' that') +
      (knownAt === undefined ? '' : ` was known by ${knownAt}`) +
      (at === undefined ? '.' : ', as far as the ledger knows.'),
  }),
  'unknown-operation': ({ operationId }) => ({
    type: 'not-found',
    detail: `The ledger does not know an operation ${JSON.stringify(operationId)}.`,
  }),
  'no-anomaly': ({ eventId }) => ({
    type: 'not-found',
    detail: `The event ${JSON.stringify(eventId)} shows no anomaly. Name the last of its \`eventIds\`.`,
  }),
  'bad-cursor': () => invalid('cursor', 'is not valid for this list'),
  'bad-position': () => invalid('minPosition', 'is not a position of this ledger'),
  'not-caught-up': () => ({
    type: 'not-caught-up',
    detail: 'The answer would not be whole yet: what it is read from is behind the ledger. Try again.',
    retryAfter: 1,
  }),
  'reason-required': () => invalid('reason', 'is required', 'This ledger requires a reason for every command.'),
  'nothing-to-change': () => invalid('body', 'must hold at least one info field', 'Name at least one field to change.'),
  'idempotency-key-reused': () => ({
    type: 'idempotency-key-reused',
    detail: 'This Idempotency-Key was used for another request, or on behalf of another person.',
    errors: { 'Idempotency-Key': ['was used for another request'] },
  }),
  'not-in-quarantine': ({ eventId }) => ({ type: 'not-found', detail: `No callback ${JSON.stringify(eventId)} is in quarantine.` }),
  'still-not-recognised': ({ why }) => ({ type: 'still-not-recognised', detail: `It is still not recognised: ${why}.` }),
  'precondition-failed': ({ revision }) => ({
    type: 'precondition-failed',
    detail: revision < 0 ? 'The ledger does not know this room.' : `The room is at revision ${revision}.`,
    ...(revision >= 0 && { headers: { ETag: `"${revision}"` } }),
  }),
  'by-vendor': ({ failure }) => toVendorFailureProblem(failure),
  'account-in-use': ({ roomIds }) => ({
    type: 'account-in-use',
    detail: `The account is in use in ${roomIds.length} room(s): ${roomIds.slice(0, maxNamed).join(', ')}${roomIds.length > maxNamed ? ' …' : ''}.`,
    errors: { account: roomIds.slice(0, maxNamed).map((roomId) => `is in use in the room ${roomId}`) },
  }),
  'reason-names-account': () => invalid('reason', 'must not hold the account: it is kept for good'),
  'unknown-erasure': ({ erasureId }) => ({ type: 'not-found', detail: `There is no erasure ${JSON.stringify(erasureId)}.` }),
  'drift-not-held': ({ state, decision }) => ({
    type: 'drift-not-held',
    detail:
      state === 'held'
        ? 'Other rooms are missing by now than those that were asked about: see GET /v1/drift.'
        : `The walk for drift is ${state}: there is nothing to ${decision}.`,
  }),
  'room-unknown-everywhere': ({ roomId }) => ({
    type: 'not-found',
    detail: `Neither the vendor nor the ledger knows a room ${JSON.stringify(roomId)}.`,
  }),

  'bad-place': ({ field, problem }) => ({ ...invalid(field, places[problem].message), type: places[problem].type }),
  'unknown-consumer': ({ name }) => unknownReader('consumer', name),
  'consumer-of-another': ({ name }) => readerOfAnother('consumer', name),
  // The same text for every owner: the settings of others are not shown.
  'consumer-exists': ({ name }) => ({
    type: 'consumer-exists',
    detail: `The consumer ${JSON.stringify(name)} exists with another from or other types, or belongs to another credential.`,
  }),
  'too-many-consumers': ({ ofOne }) => ({
    type: 'too-many-consumers',
    detail: ofOne ? `One credential may have ${maxConsumersPerOwner} consumers.` : `There are ${maxConsumers} consumers already.`,
    retryAfter: 60,
  }),
  'unknown-webhook': ({ name }) => unknownReader('webhook', name),
  'webhook-of-another': ({ name }) => readerOfAnother('webhook', name),
  'webhook-exists': ({ name }) => ({
    type: 'webhook-exists',
    detail: `The webhook ${JSON.stringify(name)} has other settings, or belongs to another credential. Delete it first, or use another name.`,
  }),
  'unknown-forward': ({ name }) => ({ type: 'not-found', detail: `There is no backend ${JSON.stringify(name)}.` }),
  'not-skipped': ({ field, problem }) => invalid(field, skipProblems[problem]),
  'bad-address': ({ message }) => ({ ...invalid('url', message), type: 'address-not-allowed' }),
  'ack-backwards': () => ({ type: 'ack-backwards', detail: 'cursor is before the last event that the consumer acknowledged.' }),
  'ack-beyond-delivery': () => ({ type: 'ack-beyond-delivery', detail: 'cursor is after the last event that the consumer received.' }),

  'no-checkpoint': ({ kind, reason }) => {
    const detail = `No checkpoint is signed: ${reason}.`
    if (kind === 'inconsistent') {
      return { type: 'ledger-inconsistent', detail }
    }
    return { type: kind === 'behind' ? 'not-caught-up' : 'not-ready', detail, retryAfter: 5 }
  },
  'tree-behind': () => ({ type: 'not-caught-up', detail: 'The tree has not read the whole log yet. Try again.', retryAfter: 5 }),
  'tree-altered': ({ size }) => ({
    type: 'ledger-inconsistent',
    detail: `The log is not what the checkpoint of ${size} events was signed for.`,
  }),
  'not-under-tree': ({ eventId }) => ({ type: 'not-found', detail: `The event ${JSON.stringify(eventId)} is not in the tree.` }),
  'out-of-range': ({ field, message }) => invalid(field, message, 'The requested size is out of range.'),
  'bad-field': ({ field, message }) => invalid(field, message),
}

/**
 * Returns the result of a command or query, unless it is a refusal.
 * @throws Problem that corresponds to the refusal.
 */
export const unwrapOrThrow = <Result>(result: Result): Exclude<Result, { readonly refused: string }> => {
  if (!isRefusal(result)) {
    return result as Exclude<Result, { readonly refused: string }>
  }
  const refusal = result as ApiRefusal
  const problem = (problems[refusal.refused] as (refusal: ApiRefusal) => ProblemOptions | Problem)(refusal)
  throw problem instanceof Problem ? problem : new Problem(problem)
}
