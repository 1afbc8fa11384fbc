import { listChangesAfterDestroy } from './change-after-destroy.js'
import { findFirstTimeOperators } from './operators-new-to-room.js'
import { findOutsideActions } from './outside-actions.js'
import { getAnomalyTimes, type AnomalySearchInput } from './search-input.js'
import { findReconciledOwnerChanges } from './unreported-changes.js'
import { lacksCallback, wasOwnerChangeRequested } from '../attribution/certainty.js'
import { notAppliedRejectionCause } from '../attribution/operation.js'
import { readOwnerTrail, toOwnerTrailEntry } from '../history/owner-trail.js'
import { getInitialLifecycle } from '../state/emptied-lives.js'
import { maxTimestamp } from '../time/timestamps.js'

export interface AnomalyOptions {
  /** A callback is late if it arrives more than this many milliseconds after the event that it reports. */
  readonly lateMs: number
}

/**
 * Finds callbacks that reveal a missing owner change. For example, the last known owner is Anna, but a callback reports a change from Ben
 * to Carla. `findUnreportedOwners` handles the changes that only a reconciliation check discovered.
 */
const findOwnerGaps = (input: AnomalySearchInput) => {
  const { items, gaps } = readOwnerTrail(input.facts.map(toOwnerTrailEntry), {}, getInitialLifecycle(input))
  return gaps.flatMap(({ life, expected, found, eventId }) => {
    const index = items.findIndex((item) => item.eventId === eventId && item.link === 'inferred')
    if (index < 0) {
      return []
    }
    const { recordedAt, sinceWithin } = items[index]!
    const previous = items[index - 1]!
    const times = { occurredAt: sinceWithin!.by, recordedAt, knownAt: maxTimestamp(recordedAt, previous.recordedAt) }
    return [{ life, ...times, expected, found, eventIds: [previous.eventId, eventId] }]
  })
}

/**
 * Finds owner changes that only a reconciliation check discovered. They were neither reported by a callback nor requested through this
 * service.
 */
const findUnreportedOwners = ({ placed, operations }: AnomalySearchInput) =>
  findReconciledOwnerChanges(placed).filter((change) => !wasOwnerChangeRequested(operations, change))

/**
 * Finds callbacks that arrived long after the event that they report. `delayMs` is the length of that delay. For an imported or replayed
 * callback, the delay is based on the original receipt time. If that time is unknown, the callback is never reported as late.
 */
const findLateCallbacks = ({ placed }: AnomalySearchInput, { lateMs }: AnomalyOptions) =>
  placed.flatMap(({ fact, life }) => {
    const times = getAnomalyTimes(fact)
    const { receivedAt } = fact.backfilled ?? { receivedAt: times.recordedAt }
    const { clockOffsetMs = 0 } = fact.metadata
    const delayMs = receivedAt === undefined ? 0 : Date.parse(receivedAt) + clockOffsetMs - Date.parse(times.occurredAt)
    return fact.metadata.source === 'callback' && delayMs > lateMs
      ? [{ life, ...times, type: fact.type, delayMs, eventIds: [fact.id] }]
      : []
  })

/**
 * Finds activity in a room that was destroyed and has no later `RoomCreated` event. For example, a callback reports a new room name, or a
 * reconciliation check finds that the room still exists.
 *
 * A second `RoomDestroyed` event is not an anomaly, because a check and a callback may both report the same destruction. In each result,
 * `life` is the number of the broadcast that had ended.
 */
const findChangesAfterDestroy = ({ placed }: AnomalySearchInput) =>
  listChangesAfterDestroy(placed).flatMap(({ change: { fact }, destroy }) => {
    if (!destroy) {
      return []
    }
    const destroyedAt = destroy.fact.metadata.occurredAt
    const { type, id, metadata } = fact
    return [
      {
        life: destroy.life,
        ...getAnomalyTimes(fact, destroy.fact.metadata.recordedAt),
        type,
        actor: metadata.actor,
        destroyedAt,
        eventIds: [destroy.fact.id, id],
      },
    ]
  })

/**
 * Finds operations that were confirmed by reconciliation because no callback had arrived. `unverified` lists the fields that
 * reconciliation could not confirm.
 */
const findConfirmedByReconciliation = ({ operations }: AnomalySearchInput) =>
  operations.filter(lacksCallback).map(({ operationId, kind: operation, requestedBy, requestEventId, confirmation }) => {
    const { eventId, occurredAt, recordedAt, unverified } = confirmation!
    const details = { occurredAt, recordedAt, knownAt: recordedAt, operationId, operation, requestedBy, ...(unverified && { unverified }) }
    return { ...details, eventIds: [requestEventId, eventId] }
  })

/**
 * Finds operations that the vendor accepted but did not carry out. The evidence is the request event and the rejection event. Earlier
 * releases did not record a rejection event. In that case, the reconciliation check that revealed the failure takes its place.
 */
const findAcceptedButNotDone = ({ placed, operations, calls }: AnomalySearchInput) =>
  operations.flatMap(({ operationId, kind: operation, requestedBy, requestEventId, cause }) => {
    if (cause !== notAppliedRejectionCause) {
      return []
    }
    const finalEvent =
      calls.find((event) => event.type === 'RequestRejected' && event.data.operationId === operationId) ??
      placed.find(({ fact: { type, metadata } }) => type === 'RoomObserved' && metadata.operationId === operationId)?.fact
    return finalEvent
      ? [{ ...getAnomalyTimes(finalEvent), operationId, operation, requestedBy, eventIds: [requestEventId, finalEvent.id] }]
      : []
  })

/** Finds events with an implausible vendor timestamp (`claimedAt`). These events are ordered by their receipt time instead. */
const findImplausibleTimes = ({ placed }: AnomalySearchInput) =>
  placed.flatMap(({ fact, life }) => {
    const { claimedAt } = fact.metadata
    return claimedAt === undefined ? [] : [{ life, ...getAnomalyTimes(fact), type: fact.type, claimedAt, eventIds: [fact.id] }]
  })

/** Detects that events were deleted from the start of the stream. The evidence is the first remaining event. */
const findMissingEvents = ({ placed, calls, firstRevision: missing }: AnomalySearchInput) => {
  if (missing <= 0) {
    return []
  }
  const [first] = [...placed.map(({ fact }) => fact), ...calls].toSorted((a, b) => a.revision - b.revision)
  return first ? [{ ...getAnomalyTimes(first), missing, eventIds: [first.id] }] : []
}

/**
 * Maps each anomaly kind to the function that detects it. In each result, `eventIds` lists the supporting events in the order they
 * occurred, ending with the anomalous event.
 */
export const anomalyFinders = {
  'outside-action': findOutsideActions,
  'owner-change-unreported': findUnreportedOwners,
  'owner-gap': findOwnerGaps,
  'late-callback': findLateCallbacks,
  'changed-after-destroy': findChangesAfterDestroy,
  'confirmed-by-reconciliation': findConfirmedByReconciliation,
  'operator-new-to-room': findFirstTimeOperators,
  'accepted-but-not-done': findAcceptedButNotDone,
  'implausible-time': findImplausibleTimes,
  'events-missing': findMissingEvents,
}
