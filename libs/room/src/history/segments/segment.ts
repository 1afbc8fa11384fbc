/**
 * A room's timeline is divided into short segments by event time, so that a query reads only the facts that it needs. A segment does not
 * store the facts themselves. It stores their revisions, a snapshot of the room at its start, and any information that affects earlier
 * segments. See docs/adr/025-timeline-segments.md.
 */
import type { RecordedFact, RoomEvent } from '../../events/events.js'
import { ownerFactTypes } from '../../events/fact-types.js'
import { getReportedValues, isOnlyPossible, type HistoryValue, type LowestRevisions } from '../history.js'
import {
  buildTrailItems,
  findUncertainOwnershipPeriods,
  toOwnerTrailEntry,
  type OwnerTrailItem,
  type UncertainOwnershipPeriod,
} from '../owner-trail.js'
import { findUncertainPeriods, type UncertainPeriod } from '../../state/as-of.js'
import { evolveRoomLife } from '../../state/evolve-life.js'
import { findLastRecordedFact } from '../../state/fold.js'
import { groupByRoomLife } from '../../state/life-spans.js'
import type { Life, RoomState } from '../../state/room-state.js'
import { getOwnerPeriodsInLife, type TimeInterval } from '../../state/value-periods.js'
import { buildRoomTimeline, getReportedInfo, summarizeFact, type LifecycleState, type RoomTimelineEntry } from '../../time/timeline.js'
import { mayBeMoved } from '../../time/windows.js'

export type TimelineFact = RoomTimelineEntry<RecordedFact>

/** The state of a room at the start of a segment. It allows the segment to be read without loading earlier facts. */
export interface SegmentSnapshot {
  /** The start time of the segment, or `''` for the first segment. A segment ends where the next segment starts. */
  readonly start: string
  readonly lifecycle: LifecycleState
  /** The state of the broadcast that is in progress when the segment starts. It is undefined for the first segment. */
  readonly life: Life | undefined
  /**
   * A few earlier facts from the ongoing broadcast that are needed to interpret later facts, such as the last fact that reported the owner.
   */
  readonly earlierFacts: readonly TimelineFact[]
  /** The value of each room history field at the start of the segment. */
  readonly values: ReadonlyMap<string, HistoryValue>
  readonly lastRecordedFact: Pick<RoomState, 'factRevision' | 'heardAt'>
}

/** The events of one segment. */
export interface SegmentEvents {
  readonly facts: readonly RecordedFact[]
  /** The requests and their outcomes. */
  readonly calls: readonly RoomEvent[]
}

export interface TimelineSegment {
  readonly snapshot: SegmentSnapshot
  /** The stream revisions of the segment's events, in ascending order. */
  readonly revisions: readonly number[]
  /** The revisions of the facts that the segment's ownership periods depend on, in ascending order. */
  readonly ownerRevisions: readonly number[]
  /** The distinct types of the segment's events. */
  readonly types: readonly string[]
  /** The earliest and latest recording times of the segment's events. */
  readonly firstRecordedAt: string
  readonly lastRecordedAt: string
  /** When the first fact occurred, or undefined if the segment has no facts. */
  readonly firstFactAt: string | undefined
  readonly firstFactType: RecordedFact['type'] | undefined
  /** Whether the segment has a fact without an exact time, which a fact in a later segment can still affect. */
  readonly hasMovableFacts: boolean
  /** Whether an ownership period begins in the segment. */
  readonly hasOwnerships: boolean
  /** The periods in which a field's value is unknown. Each period ends in this segment, but may begin in an earlier segment. */
  readonly uncertainPeriods: readonly UncertainPeriod[]
  readonly ownerCaveats: readonly UncertainOwnershipPeriod[]
  /**
   * The end of the ownership period that was ongoing when the segment started. It is undefined if that period does not end in this segment.
   */
  readonly previousOwnerEnd: Pick<TimeInterval, 'until' | 'untilWithin'> | undefined
  /**
   * The lowest revisions among this segment's facts. Only facts from the broadcast that was ongoing at the segment's start are counted. The
   * revisions are used to detect late arrivals in earlier segments.
   */
  readonly lowestRevisions: LowestRevisions
  /**
   * A subset of this segment's owner changes in the ongoing broadcast, used to detect whether a change in an earlier segment was recorded
   * late. Going through the changes in chronological order, a change is kept if it has the lowest revision seen so far. For example, the
   * revisions 8, 9, and 5 yield 8 and 5.
   */
  readonly firstRecordedOwnerChanges: readonly { readonly at: string; readonly revision: number }[]
}

/**
 * Creates the snapshot for a room's first segment.
 * @param lifecycle The room's lifecycle state before its first event.
 */
export const createFirstSnapshot = (lifecycle: LifecycleState): SegmentSnapshot => ({
  start: '',
  lifecycle,
  life: undefined,
  earlierFacts: [],
  values: new Map(),
  lastRecordedFact: findLastRecordedFact([]),
})

/** Sorts the facts that follow a snapshot chronologically, and assigns each fact to a broadcast. */
export const buildSegmentTimeline = ({ lifecycle }: SegmentSnapshot, facts: readonly RecordedFact[]): readonly TimelineFact[] =>
  buildRoomTimeline(facts, summarizeFact, lifecycle)

export const toTimelineEntryForOwnerTrail = (placed: TimelineFact) => ({ ...placed, fact: toOwnerTrailEntry(placed.fact) })

/** True if the ownership period began with one of the snapshot's facts, and therefore belongs to an earlier segment. */
export const beganBeforeSegment = ({ earlierFacts }: SegmentSnapshot, { revision }: OwnerTrailItem): boolean =>
  earlierFacts.some(({ fact }) => fact.revision === revision)

/** Creates a segment from its starting snapshot and its events. */
export const createSegment = (snapshot: SegmentSnapshot, placed: readonly TimelineFact[], calls: readonly RoomEvent[]): TimelineSegment => {
  const { start, earlierFacts, life } = snapshot
  const events = [...placed.map(({ fact }) => fact), ...calls]
  const recordingTimes = events.map(({ metadata }) => metadata.recordedAt).toSorted()
  const timeline = [...earlierFacts, ...placed]
  const trail = buildTrailItems(groupByRoomLife(timeline.map(toTimelineEntryForOwnerTrail)))
  const ownerships = trail.filter((item) => !beganBeforeSegment(snapshot, item))
  const { until = null, untilWithin } = trail.findLast((item) => beganBeforeSegment(snapshot, item)) ?? {}
  const continuedLife = placed.filter((entry) => entry.life === life?.life)
  return {
    snapshot,
    revisions: events.map(({ revision }) => revision).toSorted((a, b) => a - b),
    ownerRevisions: ownerships.length > 0 ? findOwnerRevisions(placed) : [],
    types: [...new Set(events.map(({ type }) => type))],
    firstRecordedAt: recordingTimes[0] ?? '',
    lastRecordedAt: recordingTimes.at(-1) ?? '',
    firstFactAt: placed[0]?.at,
    firstFactType: placed[0]?.fact.type,
    hasMovableFacts: placed.some(({ summary }) => mayBeMoved(summary)),
    hasOwnerships: ownerships.length > 0,
    // Discard periods that end before this segment. They are unreliable, because the snapshot contains only a few of the earlier facts.
    uncertainPeriods: findUncertainPeriods(groupByRoomLife(timeline)).filter(({ by }) => by >= start),
    ownerCaveats: findUncertainOwnershipPeriods(trail).filter(({ bounds }) => bounds.by >= start),
    previousOwnerEnd: until === null && !untilWithin ? undefined : { until, untilWithin },
    lowestRevisions: findLowestRevisions(continuedLife),
    firstRecordedOwnerChanges: findFirstRecordedOwnerChanges(continuedLife, ownerships),
  }
}

/**
 * A fact that names no owner matters only at the edge of a broadcast, where it can be the bound of an unreported start or end, and if it
 * takes part in placing the findings.
 */
const findOwnerRevisions = (placed: readonly TimelineFact[]): readonly number[] =>
  placed
    .filter(({ fact, summary, beginsLife, afterDestroy }, index) => {
      const next = placed[index + 1]?.summary
      const mayPrecedeEnd = next !== undefined && next.type !== 'OwnerChanged' && ownerFactTypes.has(next.type)
      const placesFindings = mayBeMoved(summary) || (next !== undefined && mayBeMoved(next))
      return ownerFactTypes.has(fact.type) || beginsLife || afterDestroy || mayPrecedeEnd || placesFindings
    })
    .map(({ fact }) => fact.revision)
    .toSorted((a, b) => a - b)

const findLowestRevisions = (placed: readonly TimelineFact[]): LowestRevisions => {
  let ofAnyFact = Infinity
  const byField = new Map<string, number>()
  for (const { fact, afterDestroy } of placed) {
    ofAnyFact = Math.min(ofAnyFact, fact.revision)
    for (const [field] of afterDestroy ? [] : getReportedValues(fact)) {
      byField.set(field, Math.min(byField.get(field) ?? Infinity, fact.revision))
    }
  }
  return { ofAnyFact, byField }
}

const findFirstRecordedOwnerChanges = (
  placed: readonly TimelineFact[],
  ownerships: readonly OwnerTrailItem[],
): TimelineSegment['firstRecordedOwnerChanges'] => {
  const ownershipRevisions = new Set(ownerships.map(({ revision }) => revision))
  const changes: { readonly at: string; readonly revision: number }[] = []
  for (const { fact, at, afterDestroy } of placed) {
    const isOwnerChange = (fact.type === 'OwnerChanged' && !afterDestroy) || ownershipRevisions.has(fact.revision)
    if (isOwnerChange && fact.revision < (changes.at(-1)?.revision ?? Infinity)) {
      changes.push({ at, revision: fact.revision })
    }
  }
  return changes
}

/**
 * Creates the snapshot for the next segment.
 * @param placed The facts of the preceding segment. The room must still be open after the last of these facts.
 */
export const createNextSnapshot = (previous: SegmentSnapshot, placed: readonly TimelineFact[], start: string): SegmentSnapshot => {
  const life = placed.reduce(evolveRoomLife, previous.life)!
  const lifeFacts = placed.filter((entry) => entry.life === life.life)
  const isSameLife = life.life === previous.life?.life
  const values = new Map(isSameLife ? previous.values : [])
  for (const { fact, summary } of lifeFacts) {
    const reported = getReportedValues(fact)
    for (const [field, value] of isOnlyPossible(summary, reported, values) ? [] : reported) {
      // Drop deleted metadata keys to keep later snapshots small. The history treats a deleted key the same as a key that was never set.
      if (value === null) {
        values.delete(field)
      } else {
        values.set(field, value)
      }
    }
  }
  return {
    start,
    lifecycle: { life: life.life, isOpen: true, owner: life.owner ?? undefined },
    life,
    earlierFacts: selectEarlierFacts(isSameLife ? [...previous.earlierFacts, ...lifeFacts] : lifeFacts),
    values,
    lastRecordedFact: findLastRecordedFact(
      placed.map(({ fact }) => fact),
      previous.lastRecordedFact,
    ),
  }
}

/**
 * Selects the facts of an ongoing broadcast that are needed to interpret later facts:
 * - The broadcast's first and last facts.
 * - The fact that began the current owner's period.
 * - The most recent fact that reports the owner, and the most recent fact that reports each attribute.
 */
const selectEarlierFacts = (lifeFacts: readonly TimelineFact[]): readonly TimelineFact[] => {
  const life = groupByRoomLife(lifeFacts)[0]!
  const lastReportByAttribute = new Map<string, TimelineFact>()
  for (const placed of life.placed) {
    for (const attribute of Object.keys(getReportedInfo(placed.fact))) {
      lastReportByAttribute.set(attribute, placed)
    }
  }
  const selected = new Set([
    life.placed[0],
    life.placed.at(-1),
    getOwnerPeriodsInLife(life).at(-1)?.reportedBy,
    life.placed.findLast(({ summary }) => summary.to !== undefined),
    ...lastReportByAttribute.values(),
  ])
  return life.placed.filter((placed) => selected.has(placed))
}
