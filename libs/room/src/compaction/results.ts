/**
 * Computes the results that cover a room's whole history. Each function applies the ordinary rule to the facts after the snapshot, and
 * takes the rest from the snapshot. Without a snapshot, its result is that of the rule.
 */
import { computeFlagsFromVendorEvents, listRoomFlags, type RoomFlag, type VendorEventFlags } from '../anomalies/flags.js'
import { findNewAnomalies } from '../anomalies/new-anomalies.js'
import { scanActors } from '../anomalies/operators-new-to-room.js'
import { anomalyKinds, runAnomalyFinders, toAnomalyList, type Anomaly, type AnomalyOptions } from '../anomalies/room-anomalies.js'
import { toAnomalySearchInput } from '../anomalies/search-input.js'
import type { Operation } from '../attribution/operation.js'
import { toStoredBroadcast, type StoredBroadcast } from '../broadcasts/broadcasts.js'
import { summarizeLives, type LifeSummary } from '../broadcasts/life-summaries.js'
import { buildOwnerTimes, type OwnerRange, type OwnerTime } from '../broadcasts/owner-times.js'
import { isTakenOver } from '../broadcasts/takedowns.js'
import type { RecordedFact } from '../events/events.js'
import type { RoomLifeBounds } from '../on-air/periods.js'
import { getInitialLifecycle } from '../state/emptied-lives.js'
import { evolveRoomLife } from '../state/evolve-life.js'
import { groupByRoomLife, type RoomLifeSpan } from '../state/life-spans.js'
import type { Life } from '../state/room-state.js'
import { getOwnerPeriodsInLife } from '../state/value-periods.js'
import { buildRoomTimeline, summarizeFact, type RoomTimelineEntry } from '../time/timeline.js'
import { maxTimestamp } from '../time/timestamps.js'
import type { CachedRoom, RoomSnapshot } from './snapshot.js'

type Timeline = readonly RoomTimelineEntry<RecordedFact>[]
type Span = RoomLifeSpan<RecordedFact>

const buildTimeline = (room: CachedRoom): Timeline => buildRoomTimeline(room.facts, summarizeFact, getInitialLifecycle(room))

/** True if any of the room's callbacks were imported or replayed from quarantine. */
export const isBackfilled = ({ facts, snapshot }: CachedRoom): boolean =>
  snapshot?.isBackfilled === true || facts.some(({ backfilled }) => backfilled !== undefined)

export const continueLife = (timeline: Timeline, snapshot: RoomSnapshot | undefined): Life | undefined =>
  timeline.filter(({ at }) => at > (snapshot?.until ?? '')).reduce(evolveRoomLife, snapshot?.life)

export const computeCachedRoomFlags = (room: CachedRoom): readonly RoomFlag[] =>
  listRoomFlags(room, continueFlags(buildTimeline(room), room.snapshot))

export const continueFlags = (timeline: Timeline, snapshot: RoomSnapshot | undefined): VendorEventFlags => {
  const recent = computeFlagsFromVendorEvents(timeline, snapshot?.until)
  if (!snapshot) {
    return recent
  }
  const { until, flags, lifeRevision } = snapshot
  const coversLateFact = timeline.some(({ at, life, fact }) => at > until && life === snapshot.life?.life && fact.revision < lifeRevision)
  return {
    gap: flags.gap || recent.gap,
    late: flags.late || recent.late || coversLateFact,
    anomaly: flags.anomaly || recent.anomaly,
    foundOwners: recent.foundOwners,
  }
}

/** Returns the broadcasts from the snapshot's last one onward. The earlier ones no longer change. */
export const buildRecentBroadcasts = (roomId: string, room: CachedRoom): readonly StoredBroadcast[] => {
  const { snapshot, operations } = room
  const timeline = buildTimeline(room)
  const spans = groupByRoomLife(timeline).filter(({ life }) => life >= (snapshot?.life?.life ?? 0))
  const changedAt = getSnapshotChangeTime(room)
  return summarizeLives(timeline, spans, operations)
    .map((summary) => (summary.span.life === snapshot?.life?.life ? continueSummary(summary, operations, snapshot) : summary))
    .map((summary) => toStoredBroadcast(roomId, { ...summary, recordedAt: maxTimestamp(summary.recordedAt, changedAt) }))
}

/** Returns the bounds of one of the recent broadcasts, which decide the seat events that belong to it. */
export const findRecentLifeBounds = (room: CachedRoom, life: number | undefined): RoomLifeBounds | undefined => {
  const broadcasts = buildRecentBroadcasts('', room)
  const index = broadcasts.findLastIndex((broadcast) => broadcast.life === life)
  const [previous, broadcast] = [broadcasts[index - 1], broadcasts[index]]
  return broadcast && { ...broadcast, previousEnd: previous ? (previous.endedAt ?? previous.endedWithin?.by) : room.snapshot?.previousEnd }
}

/**
 * Returns the recording time of the last event in the snapshot that changed a broadcast. If the snapshot's last recorded event arrived
 * late, it counts as such a change regardless of its type.
 */
const getSnapshotChangeTime = ({ facts, snapshot }: CachedRoom): string => {
  if (!snapshot) {
    return ''
  }
  const { until, last, toldAt } = snapshot
  const wasLate = facts.some(({ revision, metadata }) => revision < last.factRevision && metadata.occurredAt > until)
  return wasLate ? maxTimestamp(toldAt, last.heardAt) : toldAt
}

const continueSummary = (summary: LifeSummary, operations: readonly Operation[], snapshot: RoomSnapshot): LifeSummary => ({
  ...summary,
  owners: continueOwnerTimes(summary.span, snapshot),
  wasTakenOver: summary.ending !== undefined && continueTakeover(summary.span, operations, snapshot),
  hasConflictingEvidence: summary.hasConflictingEvidence || snapshot.hasConflictingEvidence,
})

/** @param snapshot The room's snapshot, if it was taken during this broadcast. */
export const continueOwnerTimes = (span: Span, snapshot: RoomSnapshot | undefined, range: OwnerRange = {}): readonly OwnerTime[] => [
  ...(snapshot?.owners ?? []),
  ...buildOwnerTimes(span, { ...range, fromOwnerAt: snapshot?.until }),
]

/**
 * The snapshot has judged the last transfer that it covers, unless that transfer's command remains and can still change.
 * @param snapshot The room's snapshot, if it was taken during this broadcast.
 */
export const continueTakeover = (span: Span, operations: readonly Operation[], snapshot: RoomSnapshot | undefined): boolean => {
  const transfer = getOwnerPeriodsInLife(span).at(-1)?.reportedBy
  const hasCommand = operations.some(({ operationId }) => operationId === transfer?.summary.operationId)
  return snapshot && transfer && transfer.at <= snapshot.until && !hasCommand ? snapshot.isTakenOver : isTakenOver(span, operations)
}

/**
 * Returns the anomalies of the events that the room still has. Those of retained old events may be wrong, but no longer change. So compare
 * the results before and after new events, and store only the difference.
 */
export const findRecentAnomalies = (roomId: string, room: CachedRoom, options: AnomalyOptions): readonly Anomaly[] => {
  const { until = '', actors } = room.snapshot ?? {}
  const input = toAnomalySearchInput(room)
  const anomalies = anomalyKinds.flatMap((kind): readonly Anomaly[] => {
    if (kind === 'operator-new-to-room') {
      return scanActors(input, until, actors).operatorsNewToRoom.map((details) => ({ kind, roomId, ...details }))
    }
    const found = runAnomalyFinders(roomId, input, options, [kind])
    return kind === 'outside-action' ? found.filter(({ occurredAt }) => occurredAt > until) : found
  })
  return toAnomalyList(anomalies, room)
}

export const findNewCachedAnomalies = (
  roomId: string,
  previous: CachedRoom,
  room: CachedRoom,
  options: AnomalyOptions,
): readonly Anomaly[] | undefined => findNewAnomalies(roomId, previous, room, options, previous.snapshot?.actors.acted)
