/** Limits the memory that a long-lived room uses by replacing its older events with a snapshot. */
import { computeFlagsFromVendorEvents } from './anomalies/flags.js'
import { collectRoomActors } from './anomalies/operators-new-to-room.js'
import { toAnomalySearchInput } from './anomalies/search-input.js'
import { isAnomalousOperation, wasOwnerChangeRequested } from './attribution/certainty.js'
import { isOperationOpen, type Operation } from './attribution/operation.js'
import { getFormerOwners, getLastBroadcastChangeTime } from './broadcasts/broadcasts.js'
import { needsReconciliation } from './decisions/reconciliation-needs.js'
import type { RecordedFact } from './events/events.js'
import { isOkFinding } from './events/ok-finding.js'
import { getInitialLifecycle } from './state/emptied-lives.js'
import { buildRoomLifeState, findLastRecordedFact, isBackfilled } from './state/fold.js'
import { groupByRoomLife } from './state/life-spans.js'
import { sumLargeDataBytes } from './state/memory-use.js'
import type { Life, RoomState } from './state/room-state.js'
import { getOwnerPeriodsInLife } from './state/value-periods.js'
import { maxOkDelayMs } from './time/estimated-times.js'
import {
  addMilliseconds,
  buildRoomTimeline,
  maxVendorClockLeadMs,
  summarizeFact,
  type LifecycleState,
  type RoomTimelineEntry,
} from './time/timeline.js'
import { clockToleranceMs, getVendorRequestTime } from './time/vendor-time.js'

/** Limits on the number of events that a room keeps in memory. */
export interface CompactionLimits {
  /**
   * The minimum number of recent events to retain. Most late events fall within this range, so they can be applied without loading the full
   * history.
   */
  readonly min: number
  /** Compaction runs once the room has this many events after its snapshot. */
  readonly max: number
}
const defaultLimits: CompactionLimits = { min: 16, max: 64 }

/** Compaction also runs once the large values of the events after the snapshot exceed this size. It then retains half as much. */
const maxRecentDataBytes = 80_000
/** Events of the longest grace period stay whatever their size, because late callbacks and reads that lag depend on them. */
const sizeExemptMs = 10_000

/**
 * Replaces a room's old events with a snapshot. Old events that newer events depend on are retained. Compaction changes neither the room's
 * current state nor the effect of later events. A function that needs a removed event throws `FullHistoryRequiredError`.
 *
 * The snapshot always ends on a second boundary, because some creation times are only precise to the second. For example, a room with the
 * creation time 10:00:05 may have been created as late as 10:00:05.999.
 *
 * Compaction is skipped while the room needs a reconciliation check, or has an open destroy command. It is also skipped shortly after a
 * check has found a change, because the callback for that change may still arrive.
 */
export const compactRoom = (state: RoomState, { min, max } = defaultLimits): RoomState => {
  const { facts, snapshot, operations, calls } = state
  const start = snapshot ? facts.findIndex(({ metadata }) => metadata.occurredAt > snapshot.until) : 0
  if (start < 0 || (facts.length - start < max && sumLargeDataBytes(facts.slice(start)) < maxRecentDataBytes)) {
    return state
  }
  if (needsReconciliation(state) || operations.some(isOpenDestroy)) {
    return state
  }
  const retainedCount = Math.min(countRecentFactsToRetain(state, min), countRecentFactsWithin(facts, maxRecentDataBytes / 2))
  const end = findSecondBoundary(facts, start, facts.length - retainedCount)
  if (end === undefined) {
    return state
  }
  const until = `${getSecond(facts[end - 1]!)}.999Z`
  const oldState = { ...state, facts: facts.slice(0, end), calls: calls.filter(({ metadata }) => metadata.occurredAt <= until) }
  if (oldState.facts.some((fact) => mayStillBeExplained(fact, until)) || facts.slice(end).some((fact) => mayMoveBefore(fact, until))) {
    return state
  }
  const oldFacts = buildRoomTimeline(oldState.facts, summarizeFact, getInitialLifecycle(state))
  if (mayJoinLostLife(oldFacts)) {
    return state
  }
  const retained = findFactsToRetain(oldFacts)
  const { foundOwners, ...flags } = computeFlagsFromVendorEvents(oldState)
  const from = retained[0] && retained[0] !== oldFacts[0] ? getLifecycleBefore(retained[0]) : getInitialLifecycle(state)
  if (endsInTie(oldFacts) || !isPlacementStable(retained, from) || (foundOwners.length > 0 && operations.some(isOperationOpen))) {
    return state
  }

  const life = buildRoomLifeState(oldFacts, snapshot)
  const retainedOperations = findOperationsToRetain(state, facts.slice(end), life, oldFacts)
  const removedOperations = operations.slice(0, operations.length - retainedOperations.length)
  const hasAnomaly =
    removedOperations.some(isAnomalousOperation) || foundOwners.some((change) => !wasOwnerChangeRequested(operations, change))
  const lifeSpan = groupByRoomLife(oldFacts).at(-1)
  const sameLifeSnapshot = life?.life === snapshot?.life?.life ? snapshot : undefined
  const retainedFacts = new Set(retained.map(({ fact }) => fact))
  const compacted: RoomState = {
    ...state,
    snapshot: {
      until,
      from,
      life,
      lifeRevision: oldFacts.reduce(
        (highest, placed) => (placed.life === life?.life ? Math.max(highest, placed.fact.revision) : highest),
        sameLifeSnapshot?.lifeRevision ?? -1,
      ),
      last: findLastRecordedFact(oldState.facts, snapshot?.last),
      misdated: [...(snapshot?.misdated ?? []), ...facts.slice(start, end)].filter(({ metadata }) => (metadata.claimedAt ?? '') > until),
      isBackfilled: isBackfilled(oldState),
      flags: { ...flags, anomaly: flags.anomaly || hasAnomaly },
      owners: lifeSpan ? getFormerOwners(lifeSpan, sameLifeSnapshot) : [],
      toldAt: getLastBroadcastChangeTime(oldFacts, snapshot?.toldAt),
      actors: collectRoomActors(toAnomalySearchInput(oldState)),
    },
    facts: [...oldState.facts.filter((fact) => retainedFacts.has(fact)), ...facts.slice(end)],
    operations: retainedOperations,
    calls: calls.filter(({ metadata }) => metadata.occurredAt > until),
  }
  return needsReconciliation(compacted) ? state : compacted
}

/** The result of a destroy command changes the ending of its broadcast, which a snapshot of a later broadcast could not rebuild. */
const isOpenDestroy = (operation: Operation): boolean => operation.kind === 'destroy-room' && isOperationOpen(operation)

/**
 * Compaction limits for rooms with a long history. Reloading such a room is expensive, and is required if a late event predates the
 * retained events. In a busy room, the usual number of retained events covers very little time, so compaction also retains the events of
 * the last few seconds.
 */
const longRoomLimits = { minEvents: 1_000, recentMs: 5_000, maxRecentFacts: 128 }

const countRecentFactsToRetain = ({ facts, factRevision }: RoomState, min: number): number => {
  const { minEvents, recentMs, maxRecentFacts } = longRoomLimits
  if (factRevision < minEvents) {
    return min
  }
  const recentSince = new Date(Date.parse(facts.at(-1)!.metadata.occurredAt) - recentMs).toISOString()
  const recentCount = facts.slice(-maxRecentFacts).filter(({ metadata }) => metadata.occurredAt >= recentSince).length
  return Math.max(min, recentCount)
}

/** The events of the last seconds always count. */
const countRecentFactsWithin = (facts: readonly RecordedFact[], maxBytes: number): number => {
  let bytes = 0
  const lastExcess = facts.findLastIndex(({ largeDataBytes = 0 }) => (bytes += largeDataBytes) > maxBytes)
  const exemptSince = addMilliseconds(facts.at(-1)!.metadata.occurredAt, -sizeExemptMs)
  const lastOlder = facts.findLastIndex(({ metadata }) => metadata.occurredAt <= exemptSince)
  return facts.length - 1 - Math.min(lastExcess, lastOlder)
}

const getSecond = ({ metadata }: RecordedFact): string => metadata.occurredAt.slice(0, 'yyyy-mm-ddThh:mm:ss'.length)

/**
 * Returns the index of the last event in `(first, last]` that starts a new second. For example, an event at 10:00:06.100 starts a new
 * second if the previous event occurred at 10:00:05.900.
 */
const findSecondBoundary = (facts: readonly RecordedFact[], first: number, last: number): number | undefined => {
  for (let index = last; index > first; index -= 1) {
    if (getSecond(facts[index - 1]!) < getSecond(facts[index]!)) {
      return index
    }
  }
  return undefined
}

const mayStillBeExplained = ({ metadata }: RecordedFact, until: string): boolean =>
  metadata.source === 'reconciliation' && Date.parse(until) - Date.parse(metadata.occurredAt) <= maxVendorClockLeadMs + clockToleranceMs

/** An OK finding is placed with its command's callback, so a snapshot must not separate the two. */
const mayMoveBefore = ({ metadata }: RecordedFact, until: string): boolean =>
  isOkFinding(metadata) && metadata.occurredAt <= addMilliseconds(until, maxOkDelayMs)

/**
 * Returns the old events that are still needed to interpret newer ones. They show how the latest broadcast began and ended, who its most
 * recent owners were, and how the previous broadcast ended.
 */
const findFactsToRetain = (oldFacts: readonly RoomTimelineEntry<RecordedFact>[]): readonly RoomTimelineEntry<RecordedFact>[] => {
  const life = oldFacts.at(-1)?.life ?? 0
  if (life === 0) {
    return []
  }
  const lifeFacts = oldFacts.filter((placed) => placed.life === life)
  const effective = lifeFacts.filter(({ summary, afterDestroy }) => !afterDestroy && summary.exists !== false)
  const ownerReports = effective.filter(({ summary }) => summary.to !== undefined)
  const lastOwners = groupByRoomLife(lifeFacts).flatMap(getOwnerPeriodsInLife).slice(-4)
  const checks = lifeFacts.filter(({ fact }) => fact.type === 'RoomObserved').toSorted((a, b) => a.fact.revision - b.fact.revision)
  const retained = new Set([
    ...findEndFacts(oldFacts.filter((placed) => placed.life === life - 1)),
    lifeFacts.find(({ beginsLife }) => beginsLife),
    // Also retain the event before each owner change, because it gives the last time at which the previous owner was confirmed.
    ...lastOwners.flatMap(({ reportedBy }) => [ownerReports[ownerReports.indexOf(reportedBy) - 1], reportedBy]),
    ownerReports.at(-1),
    ...effective.slice(-2),
    checks.at(-1),
    lifeFacts.find(({ summary }) => summary.exists === false && isOkFinding(summary)),
    ...findEndFacts(lifeFacts),
  ])
  return oldFacts.filter((placed) => retained.has(placed))
}

/** Returns the event that ended a broadcast, the callback that says who ended it, and the last event that reported the room as gone. */
const findEndFacts = (lifeFacts: readonly RoomTimelineEntry<RecordedFact>[]) => {
  const end = lifeFacts.find(({ summary, afterDestroy }) => summary.type === 'RoomDestroyed' && !afterDestroy)
  const callback = lifeFacts.find(({ summary }) => summary.type === 'RoomDestroyed' && summary.source === 'callback')
  return end ? [end, callback, lifeFacts.findLast(({ summary }) => summary.type === 'RoomDestroyed' || summary.exists === false)] : []
}

/**
 * True if the most recent events are changes to a room that was already destroyed. A later destroy callback may reveal that the room had
 * been re-created, and these changes would then belong to the new broadcast.
 */
const mayJoinLostLife = (oldFacts: readonly RoomTimelineEntry<RecordedFact>[]): boolean => {
  const last = oldFacts.findLast(({ summary }) => summary.exists !== false)
  return last !== undefined && last.afterDestroy && last.summary.type !== 'RoomDestroyed'
}

/**
 * True if the last owner changes occurred in the same millisecond. Their order is not final yet, because it depends on the next event that
 * reports an owner.
 */
const endsInTie = (oldFacts: readonly RoomTimelineEntry<RecordedFact>[]): boolean => {
  const last = oldFacts.findLast(({ summary: { type, to } }) => to !== undefined || type === 'RoomCreated' || type === 'RoomDestroyed')
  const isTied = ({ summary }: RoomTimelineEntry<RecordedFact>): boolean =>
    summary.type === 'OwnerChanged' && summary.occurredAt === last?.summary.occurredAt
  return oldFacts.filter(isTied).length > 1
}

/**
 * True if the retained events have the same order, broadcast numbers, and times once all other events are removed. This is not guaranteed,
 * because neighboring events can determine the position of an event. For example, they decide the order of two simultaneous owner changes.
 */
const isPlacementStable = (retained: readonly RoomTimelineEntry<RecordedFact>[], from: LifecycleState): boolean => {
  const ownerChangeTimes = retained.filter(({ summary }) => summary.type === 'OwnerChanged').map(({ summary }) => summary.occurredAt)
  const facts = retained.map(({ fact }) => fact)
  const placedAlone = buildRoomTimeline(facts, summarizeFact, from)
  return (
    new Set(ownerChangeTimes).size === ownerChangeTimes.length &&
    placedAlone.every(
      ({ fact, life, at }, index) => fact === retained[index]!.fact && life === retained[index]!.life && at === retained[index]!.at,
    )
  )
}

const getLifecycleBefore = ({ life, beginsLife, afterDestroy }: RoomTimelineEntry<RecordedFact>): LifecycleState => ({
  life: beginsLife ? life - 1 : life,
  isOpen: !beginsLife && !afterDestroy,
})

/**
 * Returns the operations that compaction must retain. The first is the oldest operation that may still change or is needed for the room's
 * API response. All later operations are retained too, because they can affect whether that operation is confirmed.
 */
const findOperationsToRetain = (
  { operations, life }: RoomState,
  recentFacts: readonly RecordedFact[],
  snapshotLife: Life | undefined,
  oldFacts: readonly RoomTimelineEntry<RecordedFact>[],
): readonly Operation[] => {
  // The snapshot's broadcast is still rebuilt from this state, and may have its statistics from a destroy command.
  const endEventIds = [...(life?.destroyedBy ?? []), ...(snapshotLife?.destroyedBy ?? [])]
  const lifeStart = oldFacts.find((entry) => entry.life === snapshotLife?.life && entry.beginsLife)?.fact
  const endOperationIds = oldFacts.flatMap(({ fact }) => (endEventIds.includes(fact.id) ? (fact.metadata.operationId ?? []) : []))
  // Any destroy during the snapshot's broadcast may turn out to be its ending.
  const mayEndLife = (operation: Operation): boolean =>
    operation.kind === 'destroy-room' &&
    (endOperationIds.includes(operation.operationId) ||
      (operation.confirmation?.source === 'reconciliation' &&
        (snapshotLife?.life === 1 ||
          !lifeStart ||
          operation.revision > lifeStart.revision ||
          getVendorRequestTime(operation) >= lifeStart.metadata.occurredAt)))
  const firstRecentRevision = recentFacts.reduce((lowest, { revision }) => Math.min(lowest, revision), Infinity)
  const firstIndex = operations.findIndex(
    (operation) =>
      isOperationOpen(operation) ||
      operation.revision >= firstRecentRevision ||
      mayEndLife(operation) ||
      endEventIds.includes(operation.confirmation?.eventId ?? ''),
  )
  return firstIndex < 0 ? [] : operations.slice(firstIndex)
}
