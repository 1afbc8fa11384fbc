/** Computes the warning flags that are shown in room lists. The room index stores them. */
import { listChangesAfterDestroy } from './change-after-destroy.js'
import { findReconciledOwnerChanges } from './unreported-changes.js'
import { isAnomalousOperation, wasOwnerChangeRequested } from '../attribution/certainty.js'
import { needsReconciliation } from '../decisions/reconciliation-needs.js'
import type { RecordedFact } from '../events/events.js'
import { getInitialLifecycle } from '../state/emptied-lives.js'
import { groupByRoomLife } from '../state/life-spans.js'
import type { RoomState } from '../state/room-state.js'
import { getOwnerPeriodsInLife, isAfterUnreportedChange } from '../state/value-periods.js'
import { buildRoomTimeline, summarizeFact, type RoomTimelineEntry } from '../time/timeline.js'

export type RoomFlag = 'gap' | 'late' | 'uncertain' | 'anomaly'

/** The drift scan records the fields that no callback has only after its grace period, which is no sign of a late callback. */
const hasOnlyNewValues = (fact: RecordedFact): boolean =>
  fact.type === 'RoomObserved' && fact.data.info !== undefined && fact.data.owner === undefined

/**
 * Computes the warning flags that depend only on vendor-reported events. The result also contains `foundOwners`, the owner changes that
 * reconciliation checks discovered. Such a change is an anomaly unless it was requested through this service. The running time is
 * proportional to the number of events.
 * @param after Only facts after this time can raise a flag.
 */
export const computeFlagsFromVendorEvents = (placed: readonly RoomTimelineEntry<RecordedFact>[], after = '') => {
  const recentFacts = placed.filter(({ at }) => at > after)
  const lowestRevisionByLife = new Map<number, number>()
  // Returns true if an event was recorded after a newer event of the same broadcast. Call this function for each event, from newest to
  // oldest.
  const trackAndCheckLate = (life: number, revision: number): boolean => {
    const lowest = lowestRevisionByLife.get(life) ?? Infinity
    lowestRevisionByLife.set(life, Math.min(lowest, revision))
    return lowest < revision
  }
  return {
    gap: groupByRoomLife(placed).some((life) =>
      getOwnerPeriodsInLife(life).some(
        (owner, index, owners) => owner.reportedBy.at > after && isAfterUnreportedChange(owner, owners[index - 1]),
      ),
    ),
    late: recentFacts.toReversed().some(({ fact, life }) => trackAndCheckLate(life, fact.revision) && !hasOnlyNewValues(fact)),
    anomaly:
      listChangesAfterDestroy(placed).some(({ change }) => change.at > after) ||
      recentFacts.some(({ fact }) => fact.metadata.claimedAt !== undefined),
    foundOwners: findReconciledOwnerChanges(placed).filter(({ occurredAt }) => occurredAt > after),
  }
}

export type VendorEventFlags = ReturnType<typeof computeFlagsFromVendorEvents>

/** Returns the flags to show for a room in a room list. */
export const computeRoomFlags = (state: RoomState): readonly RoomFlag[] =>
  listRoomFlags(state, computeFlagsFromVendorEvents(buildRoomTimeline(state.facts, summarizeFact, getInitialLifecycle(state))))

/** Lists the flags of a room's facts together with those of its operations. */
export const listRoomFlags = (state: RoomState, { gap, late, anomaly, foundOwners }: VendorEventFlags): readonly RoomFlag[] => {
  const { operations } = state
  const flags: Readonly<Record<RoomFlag, boolean>> = {
    gap,
    late,
    uncertain: operations.some(({ status }) => status === 'unresolved') || needsReconciliation(state),
    anomaly: anomaly || operations.some(isAnomalousOperation) || foundOwners.some((change) => !wasOwnerChangeRequested(operations, change)),
  }
  return (Object.keys(flags) as RoomFlag[]).filter((flag) => flags[flag])
}
