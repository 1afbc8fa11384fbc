/** Limits the memory that a long-lived room uses by replacing its older events with a snapshot. */
import { scanActors } from '../anomalies/operators-new-to-room.js'
import { toAnomalySearchInput } from '../anomalies/search-input.js'
import { isAnomalousOperation, wasOwnerChangeRequested } from '../attribution/certainty.js'
import { isOperationOpen, type Operation } from '../attribution/operation.js'
import { affectsBroadcasts, getLastBroadcastChangeTime } from '../broadcasts/life-summaries.js'
import { needsReconciliation } from '../decisions/reconciliation-needs.js'
import type { RecordedFact } from '../events/events.js'
import { getInitialLifecycle } from '../state/emptied-lives.js'
import { findLastRecordedFact } from '../state/fold.js'
import { findBoundaryHorizon } from '../state/life-boundaries.js'
import { getLatestEnd, groupByRoomLife, hasConflictingEvidence } from '../state/life-spans.js'
import { sumLargeDataBytes } from '../state/memory-use.js'
import type { RoomState } from '../state/room-state.js'
import { buildRoomTimeline, maxVendorClockLeadMs, summarizeFact, type RoomTimelineEntry } from '../time/timeline.js'
import { addMilliseconds, maxTimestamp } from '../time/timestamps.js'
import { clockToleranceMs } from '../time/vendor-time.js'
import { mayBePlacedBy } from './entry.js'
import { continueFlags, continueLife, continueOwnerTimes, continueTakeover, isBackfilled } from './results.js'
import { findFactsToRetain, findOperationsToRetain, getLifecycleBefore, isPlacementStable } from './retained-events.js'
import type { CachedRoom, LastReport } from './snapshot.js'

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
 * current state nor the effect of later events. `entry.ts` recognizes whatever needs a removed event.
 *
 * The snapshot always ends on a second boundary, because some creation times are only precise to the second. For example, a room with the
 * creation time 10:00:05 may have been created as late as 10:00:05.999.
 *
 * Compaction is skipped while the room needs a reconciliation check, or has an open destroy command. It is also skipped shortly after a
 * check has found a change, because the callback for that change may still arrive.
 */
export const compactRoom = (state: CachedRoom, { min, max } = defaultLimits): CachedRoom => {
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
  if (oldState.facts.some((fact) => mayStillBeExplained(fact, until)) || facts.slice(end).some((fact) => mayBePlacedBy(fact, until))) {
    return state
  }
  const oldFacts = buildRoomTimeline(oldState.facts, summarizeFact, getInitialLifecycle(state))
  if (mayJoinLostLife(oldFacts) || isLastBoundaryOpen(oldFacts, until)) {
    return state
  }
  const life = continueLife(oldFacts, snapshot)
  const retained = findFactsToRetain(oldFacts, life?.destroyedBy ?? [])
  const { foundOwners, ...flags } = continueFlags(oldFacts, snapshot)
  const from = retained[0] && retained[0] !== oldFacts[0] ? getLifecycleBefore(retained[0]) : getInitialLifecycle(state)
  if (endsInTie(oldFacts) || !isPlacementStable(retained, from) || (foundOwners.length > 0 && operations.some(isOperationOpen))) {
    return state
  }

  const retainedOperations = findOperationsToRetain(state, facts.slice(end), life, oldFacts)
  const removedOperations = operations.slice(0, operations.length - retainedOperations.length)
  const hasAnomaly =
    removedOperations.some(isAnomalousOperation) || foundOwners.some((change) => !wasOwnerChangeRequested(operations, change))
  const [lifeSpan, previousSpan] = groupByRoomLife(oldFacts).toReversed()
  const sameLifeSnapshot = life?.life === snapshot?.life?.life ? snapshot : undefined
  const claimedTimes = facts.slice(start, end).flatMap(({ metadata }) => metadata.claimedAt ?? [])
  const retainedFacts = new Set(retained.map(({ fact }) => fact))
  const compacted: CachedRoom = {
    ...state,
    lifecycleBefore: from,
    snapshot: {
      until,
      life,
      previousEnd: sameLifeSnapshot?.previousEnd ?? (previousSpan && getLatestEnd(previousSpan)),
      lifeRevision: oldFacts.reduce(
        (highest, placed) => (placed.life === life?.life ? Math.max(highest, placed.fact.revision) : highest),
        sameLifeSnapshot?.lifeRevision ?? -1,
      ),
      last: findLastRecordedFact(oldState.facts, snapshot?.last),
      lastReport: findLastReport(oldState.facts, snapshot?.lastReport),
      claimedTimes: [...(snapshot?.claimedTimes ?? []), ...claimedTimes].filter((claimedAt) => claimedAt > until),
      isBackfilled: isBackfilled(oldState),
      hasConflictingEvidence:
        sameLifeSnapshot?.hasConflictingEvidence === true || (lifeSpan !== undefined && hasConflictingEvidence(lifeSpan)),
      isTakenOver: lifeSpan !== undefined && continueTakeover(lifeSpan, operations, sameLifeSnapshot),
      flags: { ...flags, anomaly: flags.anomaly || hasAnomaly },
      owners: lifeSpan ? continueOwnerTimes(lifeSpan, sameLifeSnapshot, { omitsLastOwner: true }) : [],
      toldAt: getLastBroadcastChangeTime(oldFacts, snapshot?.toldAt),
      actors: scanActors(toAnomalySearchInput(oldState), snapshot?.until, snapshot?.actors).actors,
    },
    facts: [...oldState.facts.filter((fact) => retainedFacts.has(fact)), ...facts.slice(end)],
    operations: retainedOperations,
    calls: calls.filter(({ metadata }) => metadata.occurredAt > until),
  }
  return needsReconciliation(compacted) ? state : compacted
}

const findLastReport = (
  facts: readonly RecordedFact[],
  previous: LastReport = { revision: -1, occurredAt: '', recordedAt: '' },
): LastReport =>
  facts.filter(affectsBroadcasts).reduce(
    (last, { revision, metadata }) => ({
      revision: Math.max(last.revision, revision),
      occurredAt: maxTimestamp(last.occurredAt, metadata.occurredAt),
      recordedAt: maxTimestamp(last.recordedAt, metadata.recordedAt),
    }),
    previous,
  )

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

/**
 * True if the most recent events are changes to a room that was already destroyed. A later destroy callback may reveal that the room had
 * been re-created, and these changes would then belong to the new broadcast.
 */
const mayJoinLostLife = (oldFacts: readonly RoomTimelineEntry<RecordedFact>[]): boolean => {
  const last = oldFacts.findLast(({ summary }) => summary.exists !== false)
  return last !== undefined && last.afterDestroy && last.summary.type !== 'RoomDestroyed'
}

/** True if a fact after `until` could still change the second-to-last broadcast. A snapshot drops the facts needed to recompute it. */
const isLastBoundaryOpen = (oldFacts: readonly RoomTimelineEntry<RecordedFact>[], until: string): boolean => {
  const startIndex = oldFacts.findLastIndex(({ beginsLife, life }) => beginsLife && life > 1)
  const horizon = startIndex < 0 ? until : findBoundaryHorizon(oldFacts, startIndex)
  return horizon === undefined || horizon > until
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
