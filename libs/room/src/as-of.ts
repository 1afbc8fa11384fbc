/**
 * Reconstructs a room's state at a point in time. Each field's history is modeled as a series of intervals with one value each. If no
 * callback reported a change, only the earliest and latest possible times of that change are known.
 */
import { getInitialLifecycle } from './emptied-lives.js'
import type { RecordedFact, RoomInfo } from './events.js'
import { isSameValue } from './evidence.js'
import { FullHistoryRequiredError, type RoomState, type TimeBounds } from './room-state.js'
import { findLastRecordedFact, buildRoomLifeState, foldOperations } from './room.js'
import {
  getChangeLowerBound,
  getReportedInfo,
  isDestroyEventFromReconciliation,
  maxVendorClockLeadMs,
  buildRoomTimeline,
  summarizeFact,
  type FactSummary,
  type RoomTimelineEntry,
} from './timeline.js'

/** The two time filters of a historical query. Both are inclusive, use RFC 3339 UTC with milliseconds, and default to now. */
export interface PointInTimeFilter {
  /** Includes only events that occurred by this time, according to the vendor's timestamp if there is one. */
  readonly at?: string | undefined
  /**
   * Includes only events that were recorded by this time. The filter compares each event's timestamp rather than cutting the stream at a
   * revision, because the clocks of service instances may differ.
   */
  readonly knownAt?: string | undefined
}

/** True if an event with this recording time passes the `knownAt` filter. */
export const matchesKnownAtFilter = (recordedAt: string, { knownAt }: PointInTimeFilter): boolean =>
  knownAt === undefined || recordedAt <= knownAt

/** True if an event with this event time passes the `at` filter. */
export const matchesOccurredAtFilter = (time: string, { at }: PointInTimeFilter): boolean => at === undefined || time <= at

/**
 * A field whose value at the requested time is unknown. The candidate values are in chronological order.
 * @schemaName Uncertain
 */
export interface UncertainField extends TimeBounds {
  /** `status`, or the name that the field has in the room history, such as `owner` or `roomName`. */
  readonly field: string
  readonly candidates: readonly unknown[]
}

/** A room's state at a point in time, with the fields that are uncertain at that time. */
export interface RoomStateAsOf {
  readonly state: RoomState
  readonly uncertain: readonly UncertainField[]
}

/**
 * Reconstructs a room from the events that were recorded by `knownAt`. These events are ordered first and then filtered by `at`. Both
 * filters also apply to requests and their outcomes. The running time is proportional to the number of events.
 * @throws FullHistoryRequiredError if a filter is set and the state is compacted
 */
export const getRoomStateAsOf = (state: RoomState, asOf: PointInTimeFilter): RoomStateAsOf => {
  const { at, knownAt } = asOf
  if (at === undefined && knownAt === undefined) {
    return { state, uncertain: [] }
  }
  if (state.snapshot) {
    throw new FullHistoryRequiredError()
  }
  const recorded = state.facts.filter(({ metadata }) => matchesKnownAtFilter(metadata.recordedAt, asOf))
  const known = buildRoomTimeline(recorded, summarizeFact, getInitialLifecycle(state))
  const occurred = known.filter((placed) => matchesOccurredAtFilter(placed.at, asOf))
  const occurredFacts = new Set(occurred.map(({ fact }) => fact))
  const facts = state.facts.filter((fact) => occurredFacts.has(fact))
  const calls = state.calls.filter(
    ({ metadata }) => matchesKnownAtFilter(metadata.recordedAt, asOf) && matchesOccurredAtFilter(metadata.occurredAt, asOf),
  )
  const earlierState = { ...state, facts, operations: foldOperations(facts, calls), calls, ...findLastRecordedFact(facts) }
  const life = buildRoomLifeState(occurred)
  if (at === undefined) {
    return { state: { ...earlierState, life }, uncertain: [] }
  }
  const lives = groupByRoomLife(known)
  return applyUncertainty({ ...earlierState, life }, lives, findUncertainPeriods(lives), at)
}

/**
 * Completes a state that was folded up to `at` with what later facts reveal about that time.
 * @param lives must include the life of `state`
 * @param periods must include every period that contains `at`
 */
export const applyUncertainty = (state: RoomState, lives: Lives, periods: readonly UncertainPeriod[], at: string): RoomStateAsOf => {
  const { life } = state
  if (!life) {
    return { state, uncertain: [] }
  }
  const uncertain = periods
    .filter((period) => isWithinBounds(at, period) && (period.field === 'status' || period.life === life.life))
    .map(({ life: _life, ...field }) => field)
    .toSorted(compareUncertainFields)
  const currentLife = lives.find((span) => span.life === life.life)!
  const isOwnerKnown = !uncertain.some(({ field }) => field === 'owner')
  const owner = isOwnerKnown ? findOwnerInLife(currentLife, at) : null
  return { state: { ...state, life: { ...life, owner } }, uncertain }
}

const uncertainFieldRanks: Readonly<Record<string, number>> = { status: -2, owner: -1 }

/** Puts the status first, then the owner, and then the attributes in alphabetical order. */
const compareUncertainFields = (a: UncertainField, b: UncertainField): number =>
  (uncertainFieldRanks[a.field] ?? 0) - (uncertainFieldRanks[b.field] ?? 0) || a.field.localeCompare(b.field, 'en')

/** The events of one broadcast, from the room's creation to its destruction, and what is known about its start and end times. */
export interface RoomLifeSpan<T> {
  readonly life: number
  /** The events that took effect, in the order they occurred. */
  readonly placed: readonly RoomTimelineEntry<T>[]
  /** The earliest time at which the room can have been created, or `null` if there is no known lower bound. */
  readonly earliestStart: string | null
  readonly end: SpanEnd
}

/** The end of a span: an exact time, bounds, or undefined if the span is ongoing. */
type SpanEnd = { readonly until: string } | { readonly untilWithin: TimeBounds } | undefined

/** Groups sorted events by broadcast (from the room's creation to its destruction), and determines when each broadcast began and ended. */
export const groupByRoomLife = <T>(placed: readonly RoomTimelineEntry<T>[]): readonly RoomLifeSpan<T>[] => {
  const lives: RoomLifeSpan<T>[] = []
  let lastAbsentAt: string | null = null
  for (const [life, facts] of Map.groupBy(placed, (placedFact) => placedFact.life)) {
    const effective = facts.filter(({ summary, afterDestroy }) => !afterDestroy && summary.exists !== false)
    // No event takes effect before the room's first life, or between its emptied lives and the next life.
    if (effective.length === 0) {
      continue
    }
    const { summary, at } = effective[0]!
    const previous = lives.at(-1)
    // The previous broadcast has no `RoomDestroyed` event. It must have ended between its last event and the start of this broadcast.
    if (previous && !previous.end) {
      lives[lives.length - 1] = { ...previous, end: endBetween(previous.placed.at(-1)!.at, at) }
    }
    lives.push({ life, placed: effective, earliestStart: summary.type === 'RoomCreated' ? at : lastAbsentAt, end: getLifeEnd(effective) })
    lastAbsentAt = facts.findLast((fact) => fact.summary.type === 'RoomDestroyed' || fact.summary.exists === false)?.at ?? null
  }
  return lives
}

const endBetween = (after: string, by: string): SpanEnd => (after < by ? { untilWithin: { after, by } } : { until: by })

const getLifeEnd = <T>(effective: readonly RoomTimelineEntry<T>[]): SpanEnd => {
  const { summary, at } = effective.at(-1)!
  if (summary.type !== 'RoomDestroyed') {
    return undefined
  }
  if (!isDestroyEventFromReconciliation(summary)) {
    return { until: at }
  }
  const previous = effective.at(-2)
  return { untilWithin: { after: previous ? getChangeLowerBound(summary, previous.at) : null, by: at } }
}

/**
 * The half-open interval `[since, until)`. If the exact start or end is unknown, it is `null`, and `sinceWithin` or `untilWithin` may give
 * the range in which it falls.
 */
export interface TimeInterval {
  readonly since: string | null
  readonly sinceWithin?: TimeBounds
  readonly until: string | null
  readonly untilWithin?: TimeBounds
}

/** An interval during which a field had one value. */
export interface ValueSpan<V, T> extends TimeInterval {
  readonly value: V
  /**
   * The field's previous value, as reported by the event or else taken from the previous span. It is `null` if no callback reported the
   * change.
   */
  readonly from: V | null
  /**
   * How this span follows the previous one.
   * - `inferred`: no event set this value. An event only mentions it as a previous or final value.
   * - `gap`: a change is missing. Either the event reports an unexpected previous value, or only reconciliation found the value.
   */
  readonly link: 'first' | 'continuous' | 'gap' | 'inferred'
  /** The event that reports the value. */
  readonly reportedBy: RoomTimelineEntry<T>
}

/** Returns the known owners of a room during one broadcast, each with the interval in which they owned it. */
export const getOwnerSpans = <T>(life: RoomLifeSpan<T>): readonly ValueSpan<string, T>[] =>
  buildValueSpans(life, ({ summary }) => summary.to)

/** @param getValue returns the value that an event reports for the field, if any */
const buildValueSpans = <V, T>(
  { placed, earliestStart, end }: RoomLifeSpan<T>,
  getValue: (placed: RoomTimelineEntry<T>) => V | undefined,
): readonly ValueSpan<V, T>[] => {
  const spans: ValueSpan<V, T>[] = []
  /** The last time at which the field's most recent value was confirmed. */
  let lastKnownAt = earliestStart
  for (const reportedBy of placed) {
    const value = getValue(reportedBy)
    if (value === undefined) {
      continue
    }
    const { summary, at } = reportedBy
    const isChange = reportsChange(summary)
    // Only owner changes include a previous value. Ignore it for changes found by reconciliation, where it is assumed rather than
    // reported.
    const reportedFrom = isChange ? (summary.from as V | undefined) : undefined
    const latest = spans.at(-1)
    if (latest && !isChange && isSameValue(value, latest.value)) {
      lastKnownAt = at
      continue
    }
    if (
      latest &&
      reportedFrom !== undefined &&
      isSameValue(value, latest.value) &&
      explainsCheck(reportedBy, reportedFrom, latest, spans.at(-2))
    ) {
      // The callback gives the exact time of the change, so discard the span that came from the reconciliation check.
      spans.pop()
      lastKnownAt = latest.sinceWithin?.after ?? null
    }
    const previous = spans.at(-1)
    if (previous && lastKnownAt !== null && isReconciledChangeFrom(summary, previous.value)) {
      lastKnownAt = getChangeLowerBound(summary, lastKnownAt)
    }
    const bounds: TimeBounds = { after: lastKnownAt, by: at }
    const isGap = reportedFrom !== undefined && !(previous && isSameValue(reportedFrom, previous.value))
    const isChangeMissing = isGap || !isChange
    if (previous) {
      setSpanEnd(previous, isChangeMissing ? { untilWithin: bounds } : { until: at })
    }
    if (isGap) {
      spans.push({
        value: reportedFrom,
        from: null,
        since: null,
        sinceWithin: bounds,
        until: at,
        untilWithin: undefined,
        link: 'inferred',
        reportedBy,
      })
    }
    spans.push({
      value,
      from: reportedFrom ?? (isChange && previous ? previous.value : null),
      since: isChange ? at : null,
      sinceWithin: isChange ? undefined : bounds,
      until: null,
      untilWithin: undefined,
      link: getLink(summary, previous === undefined, isChangeMissing),
      reportedBy,
    })
    lastKnownAt = at
  }
  const last = spans.at(-1)
  if (end && last) {
    setSpanEnd(last, end)
  }
  return spans
}

const getLink = ({ type }: FactSummary, isFirst: boolean, isChangeMissing: boolean): ValueSpan<unknown, unknown>['link'] => {
  if (type === 'RoomDestroyed') {
    return 'inferred'
  }
  if (isFirst) {
    return 'first'
  }
  return isChangeMissing ? 'gap' : 'continuous'
}

/** True if an unreported change occurred between a span and the previous span of the same broadcast. */
export const isAfterUnreportedChange = ({ link, from }: Pick<ValueSpan<unknown, unknown>, 'link' | 'from'>, previous: unknown): boolean =>
  previous !== undefined && (link === 'inferred' || (link === 'gap' && from === null))

/** True if an event gives the exact time of a change. Reconciliation and `RoomDestroyed` events give only an upper bound. */
export const reportsChange = ({ type, source }: FactSummary): boolean =>
  type !== 'RoomDestroyed' && type !== 'RoomObserved' && source !== 'reconciliation'

/**
 * True if this event is a change found by reconciliation and its previous value is `value`. The values can differ if a late callback has
 * since revealed another owner in between.
 */
const isReconciledChangeFrom = ({ type, source, from }: FactSummary, value: unknown): boolean =>
  source === 'reconciliation' && (type === 'RoomUpdated' || (type === 'OwnerChanged' && from === value))

/**
 * True if a callback reports the same change that a reconciliation check saw shortly before. The callback can have the later timestamp
 * when the vendor's clock is ahead of ours.
 */
const explainsCheck = <V, T>(
  { at }: RoomTimelineEntry<T>,
  reportedFrom: V,
  { reportedBy: check }: ValueSpan<V, T>,
  spanBeforeCheck: ValueSpan<V, T> | undefined,
): boolean =>
  !reportsChange(check.summary) &&
  check.summary.type !== 'RoomDestroyed' &&
  (!spanBeforeCheck || isSameValue(reportedFrom, spanBeforeCheck.value)) &&
  Date.parse(at) - Date.parse(check.at) <= maxVendorClockLeadMs

/** Sets the end of a span that is still being built, replacing any earlier end. */
const setSpanEnd = (span: { until: string | null; untilWithin?: TimeBounds }, end: NonNullable<SpanEnd>): void => {
  span.until = 'until' in end ? end.until : null
  span.untilWithin = 'until' in end ? undefined : end.untilWithin
}

/** True if `at` is strictly between the bounds. The bounds are excluded because the room's state is known at those two times. */
export const isWithinBounds = (at: string, { after, by }: TimeBounds): boolean => (after === null || after < at) && at < by

/** Returns the owner at the given time during a broadcast, or `null` if the owner is unknown. */
const findOwnerInLife = <T>(life: RoomLifeSpan<T>, at: string): string | null =>
  getOwnerSpans(life).findLast(({ since, sinceWithin }) => (since ?? sinceWithin!.by) <= at)?.value ?? null

type Lives = readonly RoomLifeSpan<RecordedFact>[]

/** A period in which the value of one field is unknown. */
export interface UncertainPeriod extends UncertainField {
  readonly life: number
}

/** Returns every period in which a field of the room is unknown. Each period ends at the time of the fact that revealed it. */
export const findUncertainPeriods = (lives: Lives): readonly UncertainPeriod[] =>
  lives.flatMap((span, index) => {
    const owners = getOwnerSpans(span)
    const attributes = getObservedFields(span).flatMap((field) => {
      const spans = buildValueSpans(span, ({ fact }) => getReportedInfo(fact)[field])
      return findUncertainValues(field, spans)
    })
    const fields = [
      ...findUncertainStatus(span),
      ...findUncertainValues('owner', owners),
      ...findUncertainOwnerBetweenLives(owners.at(-1)?.value ?? null, lives[index + 1]),
      // If an attribute was never reported before, there is no evidence that it ever had another value.
      ...attributes.filter(({ candidates }) => candidates.length > 1),
    ]
    return fields.map((field) => ({ ...field, life: span.life }))
  })

/** Returns the periods in which a field's value is uncertain. There is one for each span whose exact start is unknown. */
const findUncertainValues = <V, T>(field: string, spans: readonly ValueSpan<V, T>[]): readonly UncertainField[] =>
  spans.flatMap(({ value, sinceWithin }, index) => {
    const previous = spans[index - 1]
    return sinceWithin ? [{ field, candidates: previous ? [previous.value, value] : [value], ...sinceWithin }] : []
  })

/** Returns the periods in which the room's status is uncertain, because it was re-created or destroyed at an unknown time. */
const findUncertainStatus = (span: RoomLifeSpan<RecordedFact>): readonly UncertainField[] => {
  const { end, earliestStart, placed } = span
  const atStart = isReusedWithoutCreate(span)
    ? [{ field: 'status', candidates: ['destroyed', 'active'], after: earliestStart, by: placed[0]!.at }]
    : []
  return end && 'untilWithin' in end ? [...atStart, { field: 'status', candidates: ['active', 'destroyed'], ...end.untilWithin }] : atStart
}

/** True if the room ID was reused without a `RoomCreated` event. Only reconciliation or a second destroy callback revealed the reuse. */
const isReusedWithoutCreate = ({ life, placed }: RoomLifeSpan<unknown>): boolean => life > 1 && placed[0]!.summary.type !== 'RoomCreated'

/**
 * Returns the period in which the owner is uncertain because the room was re-created without a `RoomCreated` event. Until the first event
 * of the new room, the owner could be either the old owner or the new owner.
 */
const findUncertainOwnerBetweenLives = (owner: string | null, next: RoomLifeSpan<RecordedFact> | undefined): readonly UncertainField[] => {
  if (!next || !isReusedWithoutCreate(next)) {
    return []
  }
  const lastOwner = owner === null ? [] : [owner]
  const [nextOwner] = getOwnerSpans(next)
  if (nextOwner?.sinceWithin) {
    return nextOwner.value === owner ? [] : [{ field: 'owner', candidates: [...lastOwner, nextOwner.value], ...nextOwner.sinceWithin }]
  }
  // No event says who owned the room when it was re-created.
  return owner === null ? [] : [{ field: 'owner', candidates: lastOwner, after: next.earliestStart, by: next.placed[0]!.at }]
}

/**
 * Returns the attributes reported by reconciliation or by a `RoomDestroyed` event. Only these attributes can reveal a change that had no
 * callback.
 */
const getObservedFields = ({ placed }: RoomLifeSpan<RecordedFact>): readonly (keyof RoomInfo)[] => {
  const observations = placed.filter(({ summary }) => !reportsChange(summary))
  return [...new Set(observations.flatMap(({ fact }) => Object.keys(getReportedInfo(fact)) as (keyof RoomInfo)[]))]
}
