/** Selects the old facts and operations that stay in a compacted room, so that the rules find them where they always do. */
import { isOperationOpen, type Operation } from '../attribution/operation.js'
import { withoutUnknownSeatMode } from '../events/compare-values.js'
import type { RecordedFact } from '../events/events.js'
import { groupByRoomLife } from '../state/life-spans.js'
import type { Life, RoomState } from '../state/room-state.js'
import { getOwnerPeriodsInLife } from '../state/value-periods.js'
import { buildRoomTimeline, getReportedInfo, summarizeFact, type LifecycleState, type RoomTimelineEntry } from '../time/timeline.js'
import { getVendorRequestTime } from '../time/vendor-time.js'

type Entry = RoomTimelineEntry<RecordedFact>

/**
 * Returns the old events that are still needed to interpret newer ones. They show how the latest broadcast began and ended, who its most
 * recent owners were, the value of each attribute, and how the previous broadcast ended.
 * @param endEventIds The events that report the end of the latest broadcast.
 */
export const findFactsToRetain = (oldFacts: readonly Entry[], endEventIds: readonly string[]): readonly Entry[] => {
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
    // Also retain the events before each owner change, because they give the last time at which the previous owner was confirmed.
    ...lastOwners.flatMap(({ reportedBy }) => {
      const untilChange = ownerReports.slice(0, ownerReports.indexOf(reportedBy))
      const lastCertain = untilChange.findLastIndex(({ summary }) => (summary.window?.by ?? '') < reportedBy.at)
      return [...untilChange.slice(Math.max(0, lastCertain)), reportedBy]
    }),
    ownerReports.at(-1),
    ...findLastReports(effective),
    ...effective.slice(-2),
    checks.at(-1),
    // A report that an open room is gone makes a break possible once the life goes on.
    ...lifeFacts.filter(
      ({ summary, at }) =>
        summary.exists === false && effective.at(-1)?.summary.type !== 'RoomDestroyed' && at >= (effective.at(-1)?.at ?? ''),
    ),
    ...findEndFacts(lifeFacts),
    // Any report of the end can have confirmed the command that supplies the statistics.
    ...lifeFacts.filter(({ fact }) => endEventIds.includes(fact.id)),
  ])
  return oldFacts.filter((placed) => retained.has(placed))
}

/** Returns the event that ended a broadcast, the callback that says who ended it, and the last event that reported the room as gone. */
const findEndFacts = (lifeFacts: readonly Entry[]) => {
  const end = lifeFacts.find(({ summary, afterDestroy }) => summary.type === 'RoomDestroyed' && !afterDestroy)
  const callback = lifeFacts.find(({ summary }) => summary.type === 'RoomDestroyed' && summary.source === 'callback')
  return end ? [end, callback, lifeFacts.findLast(({ summary }) => summary.type === 'RoomDestroyed' || summary.exists === false)] : []
}

/**
 * Returns the last report of each attribute, with the other facts of its command, which can decide its place in the timeline. Some
 * comparisons skip an unknown seat mode, so the last known one stays too.
 */
const findLastReports = (effective: readonly Entry[]): readonly Entry[] => {
  const lastReports = new Map<string, Entry>()
  for (const entry of effective) {
    for (const field of Object.keys(getReportedInfo(entry.fact))) {
      lastReports.set(field, entry)
    }
  }
  const lastSeatMode = effective.findLast(({ fact }) => withoutUnknownSeatMode(getReportedInfo(fact)).takeSeatMode !== undefined)
  const reports = new Set([...lastReports.values(), lastSeatMode])
  const operationIds = new Set([...reports].flatMap((report) => report?.summary.operationId ?? []))
  return effective.filter((entry) => reports.has(entry) || operationIds.has(entry.summary.operationId ?? ''))
}

/**
 * True if the retained events have the same order, broadcast numbers, and times once all other events are removed. This is not guaranteed,
 * because neighboring events can determine the position of an event. For example, they decide the order of two simultaneous owner changes.
 */
export const isPlacementStable = (retained: readonly Entry[], from: LifecycleState): boolean => {
  const ownerChangeTimes = retained.filter(({ summary }) => summary.type === 'OwnerChanged').map(({ summary }) => summary.occurredAt)
  const facts = retained.map(({ fact }) => fact)
  const placedAlone = buildRoomTimeline(facts, summarizeFact, from)
  return (
    new Set(ownerChangeTimes).size === ownerChangeTimes.length &&
    placedAlone.every(({ fact, life, at, isContested }, index) => {
      const original = retained[index]!
      return fact === original.fact && life === original.life && at === original.at && (!isContested || original.isContested)
    })
  )
}

export const getLifecycleBefore = ({ life, beginsLife, afterDestroy }: Entry): LifecycleState => ({
  life: beginsLife ? life - 1 : life,
  isOpen: !beginsLife && !afterDestroy,
})

/**
 * Returns the operations that compaction must retain. The first is the oldest operation that may still change or is needed for the room's
 * API response. All later operations are retained too, because they can affect whether that operation is confirmed.
 */
export const findOperationsToRetain = (
  { operations, life }: RoomState,
  recentFacts: readonly RecordedFact[],
  snapshotLife: Life | undefined,
  oldFacts: readonly Entry[],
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
