import {
  isFact,
  type Actor,
  type Fact,
  type OperationKind,
  type OperationParameters,
  type Outcome,
  type RecordedFact,
  type Request,
  type RoomEventMetadata,
} from './events.js'
import { getMatchingFields, getSharedFields, getBindingParameters } from './evidence.js'
import { evolveOperations, isOperationOpen, requestTypes, type Operation } from './operations.js'
import { getFactContentKey, tryPlaceNewestFact } from './room.js'
import { compareFacts, summarizeFact, getFactSortKey, placeFacts, type FactSortKey } from './timeline.js'
import { FullHistoryRequired, type RoomState } from './room-state.js'

/** Fields that an event gets only when it is appended. */
type Stamped = 'schema' | 'occurredAt' | 'recordedAt' | 'salt' | 'sdkAppId' | 'life'

/** An event that a decision calls for. */
export interface DecidedEvent {
  /** Derived, so that deciding again after a crash repeats it. */
  readonly id: string
  readonly event: Fact | Request | Outcome
  readonly metadata: Omit<RoomEventMetadata, Stamped> & {
    /** Absent: the time of recording. */
    readonly occurredAt?: string
  }
}

/** A fact as it comes in, from a callback or from a look at the vendor. */
export interface IncomingFact extends Omit<
  RoomEventMetadata,
  Exclude<Stamped, 'occurredAt'> | 'operationId' | 'attribution' | '$correlationId' | '$causationId'
> {
  readonly id: string
  /** The id that the same callback got before ids came from a body's content: the ledger may have it under that one. */
  readonly formerId?: () => string
  readonly fact: Fact
  /** The vendor names our admin account as operator, over REST: only then can it be the answer to a request of ours. */
  readonly ours: boolean
  /** The operation that is known to have caused the look at the vendor (reconciliation only). */
  readonly operationId?: string
}

/** Clock difference between us and the vendor that is allowed for, in milliseconds. */
export const clockToleranceMs = 5000

/** Records a fact once, together with the request that it answers. Empty: the ledger has it already. @throws PastNeeded */
export const decideFact = (
  state: Pick<RoomState, 'facts' | 'operations' | 'snapshot'>,
  incoming: IncomingFact,
): readonly DecidedEvent[] => {
  if (hasFact(state, incoming)) {
    return []
  }
  const { id, fact, occurredAt, timeSource, occurredAfter, claimedAt, ignored = [], source, actor, operationId, callback } = incoming
  const fitting =
    operationId === undefined ? requestsMetBy(state, incoming) : state.operations.filter((one) => one.operationId === operationId)
  const [cause] = fitting
  const metadata = {
    occurredAt,
    timeSource,
    ...(occurredAfter !== undefined && { occurredAfter }),
    ...(claimedAt !== undefined && { claimedAt }),
    ...(ignored.length > 0 && { ignored }),
    source,
    actor,
    ...(cause && {
      operationId: cause.operationId,
      attribution: fitting.length > 1 ? ('ambiguous' as const) : ('unique' as const),
      $causationId: cause.requestEventId,
    }),
    $correlationId: cause?.operationId ?? id,
    ...(callback && { callback }),
  }
  return [{ id, event: fact, metadata }]
}

/**
 * Decides on several facts of one room in their order: each as `decideFact` would with those before it recorded, without folding
 * the room again for each.
 * @returns for each fact the events that it calls for; none: the ledger has it already, or the list had it before
 */
export const decideFacts = (state: RoomState, incoming: readonly IncomingFact[]): readonly (readonly DecidedEvent[])[] => {
  if (incoming.length === 1) {
    return [decideFact(state, incoming[0]!)]
  }
  const sorted = [...state.facts]
  let { operations } = state
  return incoming.map((one) => {
    const decided = decideFact({ ...state, facts: sorted, operations }, one)
    for (const fact of decided.map(asRecorded)) {
      sorted.splice(indexIn(sorted, getFactSortKey(fact)), 0, fact)
      operations = evolveOperations(operations, fact)
    }
    return decided
  })
}

/**
 * The life that each of the decided events belongs to as known when they are recorded together; none for requests and outcomes. A
 * late fact may change it later; what was recorded keeps its number.
 */
export const assignLifeNumbers = (state: RoomState, events: readonly DecidedEvent[]): readonly (number | undefined)[] => {
  const facts = events.filter(({ event }) => isFact(event)).map(asRecorded)
  const newest = facts.length === 1 ? tryPlaceNewestFact(state, facts[0]!) : undefined
  const placed = newest ? [newest] : facts.length === 0 ? [] : placeFacts([...state.facts, ...facts], summarizeFact, state.snapshot?.from)
  const lives = new Map(placed.map(({ fact, life }) => [fact.id, life]))
  return events.map(({ id }) => lives.get(id))
}

/** A decided fact as decisions look at it. When and where it is recorded is not known yet, and matters to none of them. */
const asRecorded = ({ id, event, metadata }: DecidedEvent): RecordedFact => {
  const { callback: _, ...folded } = metadata
  return { ...event, id, revision: -1, metadata: { ...folded, recordedAt: metadata.occurredAt } } as unknown as RecordedFact
}

/** True if the ledger has this very fact already, however late it comes again. */
const hasFact = (
  { facts: sorted, snapshot: past }: Pick<RoomState, 'facts' | 'snapshot'>,
  { id, formerId, fact, occurredAt, timeSource, actor }: IncomingFact,
): boolean => {
  const isSame = (known: RecordedFact): boolean => known.id === id || (known.knownByBytes === true && known.id === formerId?.())
  if (past && (timeSource === 'received' || occurredAt <= past.until)) {
    if (sorted.some(isSame)) {
      return true
    }
    throw new FullHistoryRequired()
  }
  // Its time finds it, unless the time was only that of its first receipt.
  if (timeSource === 'received') {
    return sorted.some(isSame)
  }
  const content = { ...fact, metadata: { occurredAt, actor } }
  for (let i = indexIn(sorted, { eventId: '', type: fact.type, occurredAt }); sorted[i]?.metadata.occurredAt === occurredAt; i += 1) {
    const known = sorted[i]!
    if (isSame(known) || (known.knownByBytes && getFactContentKey(known) === getFactContentKey(content))) {
      return true
    }
  }
  // One whose time was not believed counts from its first receipt: by the time it comes again, the claim may be plausible.
  const isMisdated = (known: RecordedFact): boolean => known.metadata.claimedAt !== undefined && isSame(known)
  return sorted.some(isMisdated) || (past?.misdated.some(isMisdated) ?? false)
}

/** The index of the first fact that does not come before this place: where a new fact belongs. */
const indexIn = (sorted: readonly RecordedFact[], place: FactSortKey): number => {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (compareFacts(getFactSortKey(sorted[middle]!), place) < 0) {
      low = middle + 1
    } else {
      high = middle
    }
  }
  return low
}

/** The open requests that a fact fulfils, oldest first. */
const requestsMetBy = ({ operations }: Pick<RoomState, 'operations'>, { ours, occurredAt, fact }: IncomingFact): readonly Operation[] => {
  if (!ours || operations.length === 0) {
    return []
  }
  const latest = new Date(Date.parse(occurredAt) + clockToleranceMs).toISOString()
  return operations.filter((operation) => isOperationOpen(operation) && operation.requestedAt <= latest && fulfils(fact, operation))
}

const fulfils = (fact: Fact, { kind, parameters, seen }: Operation): boolean => {
  const { owner, newOwner, ...asked } = getBindingParameters(parameters)
  switch (fact.type) {
    case 'RoomCreated':
      return kind === 'create-room' && (owner ?? fact.data.owner) === fact.data.owner && agrees(asked, fact.data.info)
    case 'RoomUpdated':
      return (
        kind === 'update-room' &&
        agrees(asked, fact.data.info) &&
        getMatchingFields(asked, fact.data.info).some((field) => !seen.includes(field))
      )
    case 'OwnerChanged':
      return kind === 'change-owner' && fact.data.to === newOwner
    case 'RoomDestroyed':
      return kind === 'destroy-room' && fact.data.cause !== 'DestroyBySystem'
    default:
      return false
  }
}

/** True if every requested field that a fact carries is as asked. */
const agrees = (asked: OperationParameters, said: OperationParameters): boolean =>
  getMatchingFields(asked, said).length === getSharedFields(asked, said).length

type RequestData = Request['data']

export interface OperationCommand extends RequestData {
  readonly kind: OperationKind
  readonly requestId: string
  /** Revisions one of which the room must have; `*` = the room must be known. */
  readonly ifMatch?: readonly (number | '*')[]
}

export type RequestDecision =
  | { readonly ok: true; readonly events: readonly DecidedEvent[] }
  | { readonly ok: false; readonly refusal: 'precondition-failed'; /** -1: the room is not known */ readonly revision: number }

/** Writes a request down, once per operation id, if the room still is as the caller saw it. */
export const decideRequest = (state: RoomState, command: OperationCommand): RequestDecision => {
  const { operationId, roomId, parameters, reason, requestedBy, ifMatch } = command
  if (state.operations.some((operation) => operation.operationId === operationId)) {
    return { ok: true, events: [] }
  }
  // A look that found no room is a fact, but not of a room that is known.
  const revision = state.life ? state.factRevision : -1
  if (ifMatch && !(revision >= 0 && ifMatch.some((match) => match === '*' || match === revision))) {
    return { ok: false, refusal: 'precondition-failed', revision }
  }
  const data = { operationId, roomId, parameters, ...(reason !== undefined && { reason }), requestedBy }
  const actor = { kind: 'apiClient', id: requestedBy.id } as const
  const event = { type: requestTypes[command.kind], data }
  return {
    ok: true,
    events: [{ id: command.requestId, event, metadata: { timeSource: 'received', source: 'command', actor, $correlationId: operationId } }],
  }
}

/** Writes down what became of the vendor call; an operation that has ended takes no second outcome of the same kind. @throws PastNeeded */
export const decideOutcome = (state: RoomState, id: string, outcome: Outcome): readonly DecidedEvent[] => {
  const operation = state.operations.find(({ operationId }) => operationId === outcome.data.operationId)
  if (!operation && state.snapshot) {
    throw new FullHistoryRequired()
  }
  if (!operation || operation.status === 'rejected') {
    return []
  }
  // While it is unresolved, the vendor's words are those of an answer that was not clear.
  if (outcome.type === 'RequestAccepted' && operation.vendor !== null && operation.status !== 'unresolved') {
    return []
  }
  if (outcome.type === 'RequestUnresolved' && operation.status !== 'requested') {
    return []
  }
  const { operationId, requestEventId } = operation
  const metadata = { timeSource: 'received', source: 'command', actor: ledgerActor, operationId } as const
  return [{ id, event: outcome, metadata: { ...metadata, $correlationId: operationId, $causationId: requestEventId } }]
}

/** The actor of what the service does by itself. */
export const ledgerActor: Actor = { kind: 'system', id: 'room-ledger' }
