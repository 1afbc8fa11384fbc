import { acceptedButNotDone } from '../operations.js'
import type { RecordedFact } from '../events.js'
import { readOwnerTrail, toOwnerTrailEntry } from '../owner-trail.js'
import { maxTimestamp, type PlacedFact } from '../timeline.js'
import { isOwnerRequested, findReconciledOwnerChanges } from '../unreported-changes.js'
import { findOperatorsNewToRoom } from './operators-new-to-room.js'
import { getAnomalyTimes, type AnomalySearchInput } from './search-input.js'

export interface AnomalyOptions {
  /** A callback may take so long from the happening to the receipt, in milliseconds. */
  readonly lateMs: number
}

/** The owner before is not the one that a callback names: a change is missing. What only a look shows is an unreported change. */
const findOwnerGaps = ({ facts: sorted, snapshot: past }: AnomalySearchInput) => {
  const { items, gaps } = readOwnerTrail(sorted.map(toOwnerTrailEntry), {}, past?.from)
  return gaps.flatMap(({ life, expected, found, eventId }) => {
    const place = items.findIndex((item) => item.eventId === eventId && item.link === 'inferred')
    if (place < 0) {
      return []
    }
    const { recordedAt, sinceWithin } = items[place]!
    const before = items[place - 1]!
    const times = { occurredAt: sinceWithin!.by, recordedAt, knownAt: maxTimestamp(recordedAt, before.recordedAt) }
    return [{ life, ...times, expected, found, eventIds: [before.eventId, eventId] }]
  })
}

/** Owners that only a look at the vendor found: no callback reported the change, and nobody asked for it here. */
const findUnreportedOwners = ({ placed, operations }: AnomalySearchInput) =>
  findReconciledOwnerChanges(placed).filter((found) => !isOwnerRequested(operations, found))

/**
 * Callbacks that came long after what they report; `delayMs` from the happening to the receipt. One that was backfilled was received
 * before it was recorded, and nobody claims that it was late where nobody knows when.
 */
const findLateCallbacks = ({ placed }: AnomalySearchInput, { lateMs }: AnomalyOptions) =>
  placed.flatMap(({ fact, life }) => {
    const times = getAnomalyTimes(fact)
    const { receivedAt } = fact.backfilled ?? { receivedAt: times.recordedAt }
    const delayMs = receivedAt === undefined ? 0 : Date.parse(receivedAt) - Date.parse(times.occurredAt)
    return fact.metadata.source === 'callback' && delayMs > lateMs
      ? [{ life, ...times, type: fact.type, delayMs, eventIds: [fact.id] }]
      : []
  })

/**
 * Reports of a room after its end, with no create between, and looks at the vendor that showed it there again. The end itself may be
 * reported twice: by a look, and by the callback. `life` is the one that had ended.
 */
const findChangesAfterDestroy = ({ placed }: AnomalySearchInput) => {
  let end: PlacedFact<RecordedFact> | undefined
  return placed.flatMap((next) => {
    const { fact, beginsLife: begins, afterDestroy } = next
    const before = end
    if (begins) {
      end = undefined
    }
    if (fact.type === 'RoomDestroyed' && !afterDestroy) {
      end = next
    }
    if (!before || !(begins ? fact.type === 'RoomObserved' : afterDestroy && fact.type !== 'RoomDestroyed')) {
      return []
    }
    const destroyedAt = before.fact.metadata.occurredAt
    const { type, id, metadata } = fact
    return [
      {
        life: before.life,
        ...getAnomalyTimes(fact, before.fact.metadata.recordedAt),
        type,
        actor: metadata.actor,
        destroyedAt,
        eventIds: [before.fact.id, id],
      },
    ]
  })
}

/** Operations that a look at the vendor confirmed, because no callback had until then; `unverified`: what not even the look showed. */
const findConfirmedByReconciliation = ({ operations }: AnomalySearchInput) =>
  operations.flatMap(({ operationId, kind: operation, requestedBy, requestEventId, confirmation }) => {
    if (confirmation?.source !== 'reconciliation') {
      return []
    }
    const { eventId, occurredAt, recordedAt, unverified } = confirmation
    const shown = { occurredAt, recordedAt, knownAt: recordedAt, operationId, operation, requestedBy, ...(unverified && { unverified }) }
    return [{ ...shown, eventIds: [requestEventId, eventId] }]
  })

/**
 * Operations that the vendor said OK to and did not do. Shown by the request and its rejection; of those that versions before
 * took for confirmed, by the look that contradicted them.
 */
const findNotDone = ({ placed, operations, calls }: AnomalySearchInput) =>
  operations.flatMap(({ operationId, kind: operation, requestedBy, requestEventId, cause }) => {
    if (cause !== acceptedButNotDone) {
      return []
    }
    const end =
      calls.find((event) => event.type === 'RequestRejected' && event.data.operationId === operationId) ??
      placed.find(({ fact: { type, metadata } }) => type === 'RoomObserved' && metadata.operationId === operationId)?.fact
    return end ? [{ ...getAnomalyTimes(end), operationId, operation, requestedBy, eventIds: [requestEventId, end.id] }] : []
  })

/** Facts whose time by the vendor (`claimedAt`) cannot be true. They stand where they count: as of their receipt. */
const findImplausibleTimes = ({ placed }: AnomalySearchInput) =>
  placed.flatMap(({ fact, life }) => {
    const { claimedAt } = fact.metadata
    return claimedAt === undefined ? [] : [{ life, ...getAnomalyTimes(fact), type: fact.type, claimedAt, eventIds: [fact.id] }]
  })

/** The record begins later than it once did. The first event that is left shows it. */
const findMissingEvents = ({ placed, calls, firstRevision: missing }: AnomalySearchInput) => {
  if (missing <= 0) {
    return []
  }
  const [first] = [...placed.map(({ fact }) => fact), ...calls].toSorted((a, b) => a.revision - b.revision)
  return first ? [{ ...getAnomalyTimes(first), missing, eventIds: [first.id] }] : []
}

/** The finder of each kind. `eventIds`: the events that show the anomaly, in the order in which they count; the last one is the odd one. */
export const anomalyFinders = {
  'owner-change-unreported': findUnreportedOwners,
  'owner-gap': findOwnerGaps,
  'late-callback': findLateCallbacks,
  'changed-after-destroy': findChangesAfterDestroy,
  'confirmed-by-reconciliation': findConfirmedByReconciliation,
  'operator-new-to-room': findOperatorsNewToRoom,
  'accepted-but-not-done': findNotDone,
  'implausible-time': findImplausibleTimes,
  'events-missing': findMissingEvents,
}
