import { clockToleranceMs } from '../decide.js'
import type { RecordedFact, RoomEvent } from '../events.js'
import { isAnomalousOperation, isRequest } from '../operations.js'
import { getActorKey } from './operators-new-to-room.js'
import { summarizeFact, placeNextFact } from '../timeline.js'
import { runAnomalyFinders, type Anomaly } from './room-anomalies.js'
import type { AnomalyOptions } from './finders.js'
import type { RoomState } from '../room-state.js'

/**
 * The anomalies that events which came in since add to those before. Most callbacks come in their order, into a room that exists,
 * by accounts that have acted there: they are looked at alone, however long the room is.
 * @returns undefined where the others may have changed too: the room is to be searched whole
 */
export const findNewAnomalies = (
  roomId: string,
  previous: RoomState,
  state: RoomState,
  options: AnomalyOptions,
): readonly Anomaly[] | undefined => {
  // If its beginning was removed at the store, the rest may have been searched with it.
  if (previous.firstRevision > 0 || state.reviews !== previous.reviews || mayChangeByOperations(previous, state)) {
    return undefined
  }
  const acted = previous.snapshot?.actors.acted ?? []
  const requests = previous.calls.filter(isRequest)
  if (!state.calls.slice(previous.calls.length).every((call) => !isRequest(call) || hasActed(requests, call, acted))) {
    return undefined
  }
  if (state.facts === previous.facts) {
    return []
  }

  const { life, facts: sorted } = previous
  const last = sorted.at(-1)
  if (life?.status !== 'active' || !last || state.facts[sorted.length - 1] !== last) {
    return undefined
  }
  const facts = state.facts.slice(sorted.length)
  let { owner } = life
  let newest = last
  for (const fact of facts) {
    const { actor, operationId } = fact.metadata
    const isAnswer = operationId !== undefined && state.operations.some((operation) => operation.operationId === operationId)
    if (!(isAnswer || actor.kind === 'system' || hasActed(sorted, fact, acted)) || !followsFrom(fact, owner, newest)) {
      return undefined
    }
    if (fact.type === 'OwnerChanged') {
      owner = fact.data.to
    }
    newest = fact
  }
  const placed = facts.map((fact) => placeNextFact({ life: life.life, isOpen: true }, fact, summarizeFact(fact)))
  return runAnomalyFinders(roomId, { placed, facts, operations: [], calls: [], firstRevision: 0 }, options, [
    'late-callback',
    'implausible-time',
  ])
}

/**
 * True if an earlier event is an action of the same account or credential, and answers no request.
 * @param acted see `Actors`
 */
const hasActed = (before: readonly RoomEvent[], { metadata: { actor, occurredAt } }: RoomEvent, acted: readonly string[]): boolean =>
  acted.includes(getActorKey(actor)) ||
  before.some(
    ({ metadata }) =>
      metadata.operationId === undefined &&
      metadata.actor.id === actor.id &&
      metadata.actor.kind === actor.kind &&
      metadata.occurredAt <= occurredAt,
  )

const saysNothingOfOwners = new Set<RecordedFact['type']>(['RoomUpdated', 'RoomMetadataSet', 'RoomMetadataDeleted', 'RoomAdminsChanged'])

/** True if a fact leaves the chain of owners as it was, or only adds to it. Changes of one millisecond may change places. */
const followsFrom = (fact: RecordedFact, owner: string | null, { metadata: { occurredAt } }: RecordedFact): boolean => {
  if (fact.type !== 'OwnerChanged') {
    return saysNothingOfOwners.has(fact.type)
  }
  const { from, to } = fact.data
  return from === owner && to !== owner && fact.metadata.source === 'callback' && fact.metadata.occurredAt > occurredAt
}

/** True if a changed operation is an anomaly, or was, or may explain an owner that a look at the vendor found. */
const mayChangeByOperations = ({ operations: before }: RoomState, { facts: sorted, operations }: RoomState): boolean => {
  if (operations === before) {
    return false
  }
  const look = sorted.findLast(({ type, metadata }) => type === 'RoomObserved' || metadata.source === 'reconciliation')
  const lookedAt = look ? Date.parse(look.metadata.occurredAt) + clockToleranceMs : -Infinity
  return operations.some((operation, index) => {
    const earlier = before[index]
    return (
      operation !== earlier &&
      (Date.parse(operation.requestedAt) <= lookedAt ||
        isAnomalousOperation(operation) ||
        (earlier !== undefined && isAnomalousOperation(earlier)))
    )
  })
}
