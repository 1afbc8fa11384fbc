import type { RecordedFact, RoomEvent } from '../events/events.js'
import { ownerFactTypes } from '../events/fact-types.js'
import { isAnomalousOperation } from '../attribution/certainty.js'
import { hasDisownedCallback } from '../attribution/initiator.js'
import { isRequest } from '../attribution/operation.js'
import type { RoomState } from '../state/room-state.js'
import { createNextTimelineEntry, summarizeFact } from '../time/timeline.js'
import { wasRequestedBy } from '../time/vendor-time.js'
import type { AnomalyOptions } from './finders.js'
import { getActorKey } from './operators-new-to-room.js'
import { runAnomalyFinders, type Anomaly } from './room-anomalies.js'

/**
 * Finds the anomalies that were added between two states of a room, without searching its whole history. This shortcut covers the common
 * case: a callback arrives in order, the room is active, and the account that made the change has acted in the room before.
 * @param knownActors Actors that are already known to have acted in the room, as keys from `getActorKey`.
 * @returns The new anomalies, or undefined if existing anomalies may have changed and the whole room must be searched.
 */
export const findNewAnomalies = (
  roomId: string,
  previous: RoomState,
  state: RoomState,
  options: AnomalyOptions,
  knownActors: readonly string[] = [],
): readonly Anomaly[] | undefined => {
  // Search the whole room if its oldest events were deleted, because the existing anomalies may be based on those events.
  if (previous.firstRevision > 0 || state.reviews !== previous.reviews || mayOperationsAffectAnomalies(previous, state)) {
    return undefined
  }
  const earlierRequests = previous.calls.filter(isRequest)
  const newCalls = state.calls.slice(previous.calls.length)
  if (newCalls.some((call) => isRequest(call) && !hasActedBefore(earlierRequests, call, knownActors))) {
    return undefined
  }
  if (state.facts === previous.facts) {
    return []
  }

  const { life, facts: earlierFacts } = previous
  const last = earlierFacts.at(-1)
  if (life?.status !== 'active' || !last || state.facts[earlierFacts.length - 1] !== last) {
    return undefined
  }
  const newFacts = state.facts.slice(earlierFacts.length)
  let { owner } = life
  let newest = last
  for (const fact of newFacts) {
    const { actor, operationId } = fact.metadata
    const confirmsOperation = operationId !== undefined && state.operations.some((operation) => operation.operationId === operationId)
    const hasKnownActor = confirmsOperation || actor.kind === 'system' || hasActedBefore(earlierFacts, fact, knownActors)
    if (!hasKnownActor || !continuesOwnerChain(fact, owner, newest) || mayMoveFinding(fact, earlierFacts)) {
      return undefined
    }
    if (fact.type === 'OwnerChanged') {
      owner = fact.data.to
    }
    newest = fact
  }
  const placed = newFacts.map((fact) => createNextTimelineEntry({ life: life.life, isOpen: true }, fact, summarizeFact(fact)))
  const input = { placed, facts: newFacts, operations: state.operations, calls: [], firstRevision: 0 }
  return runAnomalyFinders(roomId, input, options, ['outside-action', 'late-callback', 'implausible-time'])
}

/** True if the actor who caused this event has acted in the room before. Earlier events that are linked to an operation do not count. */
const hasActedBefore = (
  earlierEvents: readonly RoomEvent[],
  { metadata: { actor, occurredAt } }: RoomEvent,
  knownActors: readonly string[],
): boolean =>
  knownActors.includes(getActorKey(actor)) ||
  earlierEvents.some(
    ({ metadata }) =>
      metadata.operationId === undefined &&
      metadata.actor.id === actor.id &&
      metadata.actor.kind === actor.kind &&
      metadata.occurredAt <= occurredAt,
  )

/**
 * True if an event leaves the owner trail unchanged or only appends to it. An owner change in the same millisecond as the previous
 * event does not qualify, because the two may be reordered.
 */
const continuesOwnerChain = (fact: RecordedFact, owner: string | null, { metadata: { occurredAt } }: RecordedFact): boolean => {
  if (fact.type !== 'OwnerChanged') {
    return !ownerFactTypes.has(fact.type)
  }
  const { from, to } = fact.data
  return from === owner && to !== owner && fact.metadata.source === 'callback' && fact.metadata.occurredAt > occurredAt
}

/** True if the fact or its command's finding may be placed elsewhere than at the end of the timeline. */
const mayMoveFinding = ({ metadata: { operationId, source } }: RecordedFact, earlierFacts: readonly RecordedFact[]): boolean =>
  source === 'reconciliation' ||
  (operationId !== undefined &&
    earlierFacts.some(({ metadata }) => metadata.operationId === operationId && metadata.source === 'reconciliation'))

/**
 * True if the changes to a room's operations could add or remove an anomaly. There are three such cases:
 * - A callback turns out to be someone else's.
 * - A changed operation is anomalous, or was anomalous before the change.
 * - A changed operation may have caused an owner change that a reconciliation check found.
 */
const mayOperationsAffectAnomalies = ({ operations: previousOperations }: RoomState, { facts, operations }: RoomState): boolean => {
  if (operations === previousOperations) {
    return false
  }
  if (hasDisownedCallback(previousOperations, operations)) {
    return true
  }
  const lastCheck = facts.findLast(({ type, metadata }) => type === 'RoomObserved' || metadata.source === 'reconciliation')
  return operations.some((operation, index) => {
    const previous = previousOperations[index]
    if (operation === previous) {
      return false
    }
    const wasAnomalous = previous !== undefined && isAnomalousOperation(previous)
    const mayExplainCheck = lastCheck !== undefined && wasRequestedBy(operation, lastCheck.metadata.occurredAt)
    return mayExplainCheck || isAnomalousOperation(operation) || wasAnomalous
  })
}
