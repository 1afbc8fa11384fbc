/**
 * Reconstructs a room's state at a point in time. Each field's history is modeled as a series of intervals with one value each. If no
 * callback reported a change, only the earliest and latest possible times of that change are known.
 */
import { getInitialLifecycle } from './emptied-lives.js'
import type { RecordedFact, RoomInfo } from '../events/events.js'
import { isSameValue, withoutUnknownSeatMode } from '../events/compare-values.js'
import { FullHistoryRequiredError, type RoomState, type TimeBounds } from './room-state.js'
import { findLastRecordedFact, buildRoomLifeState, foldOperations } from './fold.js'
import {
  getEarliestChangeTime,
  getReportedInfo,
  isDestroyEventFromReconciliation,
  maxVendorClockLeadMs,
  buildRoomTimeline,
  summarizeFact,
  type FactSummary,
  type RoomTimelineEntry,
} from '../time/timeline.js'

/** The two time filters of a historical query. Both are inclusive, use RFC 3339 UTC with milliseconds, and default to now. */
export interface PointInTimeFilter {
  /** Includes only events that occurred by this time, according to the vendor's timestamp if there is one. */
  readonly at?: string | undefined
  /**
   * Includes only events that were recorded by this time. Each event's `recordedAt` is compared individually. Service instances have
   * different clocks, so recording times do not always increase along the stream.
   */
  readonly knownAt?: string | undefined
}

/** True if an event that was recorded at `recordedAt` passes the `knownAt` filter. */
export const matchesKnownAtFilter = (recordedAt: string, { knownAt }: PointInTimeFilter): boolean =>
  knownAt === undefined || recordedAt <= knownAt

/** True if an event that occurred at `time` passes the `at` filter. */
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
 * Adds the uncertain fields to a room's state as of `at`, and corrects the owner using later events. For example, if Anna was the owner at
 * 10:00 and a reconciliation check found Ben at 11:00, the owner at 10:30 is uncertain.
 * @param lives The room's events, grouped by broadcast. They must include the broadcast that `state` describes.
 * @param periods The room's uncertain periods. They must include every period that contains `at`.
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
  /** The earliest time at which the room could have been created, or `null` if there is no known lower bound. */
  readonly earliestStart: string | null
  readonly end: SpanEnd
}

/**
 * The end of a time span. It is an exact time (`until`), a range of possible times (`untilWithin`), or undefined if the span is ongoing.
 */
type SpanEnd = { readonly until: string } | { readonly untilWithin: TimeBounds } | undefined

/** Groups sorted events by broadcast (from the room's creation to its destruction), and determines when each broadcast began and ended. */
export const groupByRoomLife = <T>(placed: readonly RoomTimelineEntry<T>[]): readonly RoomLifeSpan<T>[] => {
  const lives: RoomLifeSpan<T>[] = []
  let lastAbsentAt: string | null = null
  for (const [life, facts] of Map.groupBy(placed, (placedFact) => placedFact.life)) {
    const effective = facts.filter(({ summary, afterDestroy }) => !afterDestroy && summary.exists !== false)
    // Skip a group in which no event took effect. Such events precede the room's first broadcast, or follow a broadcast that was removed by
    // the retention policy.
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
  return { untilWithin: { after: previous ? getEarliestChangeTime(summary, previous.at) : null, by: at } }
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
export interface FieldValuePeriod<V, T> extends TimeInterval {
  readonly value: V
  /**
   * The field's previous value. If the callback did not include a previous value, the value of the preceding span is used. If no callback
   * reported the change, this is `null`.
   */
  readonly from: V | null
  /**
   * How this span relates to the previous span.
   * - `inferred`: no event set this value, but an event mentions it as a previous or final value.
   * - `gap`: a change is missing. Either the event reports an unexpected previous value, or a reconciliation check discovered the value.
   */
  readonly link: 'first' | 'continuous' | 'gap' | 'inferred'
  /** The event that reports the value. */
  readonly reportedBy: RoomTimelineEntry<T>
}

/** Returns the known owners of a room during one broadcast, each with the interval in which they owned it. */
export const getOwnerPeriodsInLife = <T>(life: RoomLifeSpan<T>): readonly FieldValuePeriod<string, T>[] =>
  buildFieldValuePeriods(life, ({ summary }) => summary.to)

/**
 * Splits a broadcast into intervals in which a field had a single value.
 * @param getValue Returns the value that an event reports for the field, if any.
 */
const buildFieldValuePeriods = <V, T>(
  { placed, earliestStart, end }: RoomLifeSpan<T>,
  getValue: (placed: RoomTimelineEntry<T>) => V | undefined,
): readonly FieldValuePeriod<V, T>[] => {
  const spans: FieldValuePeriod<V, T>[] = []
  /** The last time at which the field's most recent value was confirmed. */
  let lastKnownAt = earliestStart
  for (const reportedBy of placed) {
    const value = getValue(reportedBy)
    if (value === undefined) {
      continue
    }
    const { summary, at } = reportedBy
    const isChange = hasExactChangeTime(summary)
    // Use the previous value (`from`) only if a callback reported it. In an event from a reconciliation check, `from` is only an
    // assumption.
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
      lastKnownAt = getEarliestChangeTime(summary, lastKnownAt)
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

const getLink = ({ type }: FactSummary, isFirst: boolean, isChangeMissing: boolean): FieldValuePeriod<unknown, unknown>['link'] => {
  if (type === 'RoomDestroyed') {
    return 'inferred'
  }
  if (isFirst) {
    return 'first'
  }
  return isChangeMissing ? 'gap' : 'continuous'
}

/** True if an unreported change occurred between a span and the previous span of the same broadcast. */
export const isAfterUnreportedChange = (
  { link, from }: Pick<FieldValuePeriod<unknown, unknown>, 'link' | 'from'>,
  previous: unknown,
): boolean => previous !== undefined && (link === 'inferred' || (link === 'gap' && from === null))

/**
 * True if an event gives the exact time of a change. A reconciliation check or a `RoomDestroyed` event shows only that a value had changed
 * by the time of the event.
 */
export const hasExactChangeTime = ({ type, source }: FactSummary): boolean =>
  type !== 'RoomDestroyed' && type !== 'RoomObserved' && source !== 'reconciliation'

/**
 * True if a reconciliation check found this change. For an owner change, the check must also have recorded `value` as the previous owner.
 * For example, suppose that a check recorded a change from Anna to Carla, and a late callback then reveals that Ben owned the room in
 * between. If `value` is Ben, the result is false.
 */
const isReconciledChangeFrom = ({ type, source, from }: FactSummary, value: unknown): boolean =>
  source === 'reconciliation' && (type === 'RoomUpdated' || (type === 'OwnerChanged' && from === value))

/**
 * True if a callback reports a change that a reconciliation check has just found. For example, if the vendor's clock is ahead of ours, a
 * check at 10:00:00 can see a new owner whose callback is timestamped 10:00:02.
 */
const explainsCheck = <V, T>(
  { at }: RoomTimelineEntry<T>,
  reportedFrom: V,
  { reportedBy: check }: FieldValuePeriod<V, T>,
  spanBeforeCheck: FieldValuePeriod<V, T> | undefined,
): boolean =>
  !hasExactChangeTime(check.summary) &&
  check.summary.type !== 'RoomDestroyed' &&
  (!spanBeforeCheck || isSameValue(reportedFrom, spanBeforeCheck.value)) &&
  Date.parse(at) - Date.parse(check.at) <= maxVendorClockLeadMs

/** Sets the end of a span in place, overwriting the existing end if there is one. */
const setSpanEnd = (span: { until: string | null; untilWithin?: TimeBounds }, end: NonNullable<SpanEnd>): void => {
  span.until = 'until' in end ? end.until : null
  span.untilWithin = 'until' in end ? undefined : end.untilWithin
}

/** True if `at` is strictly between the bounds. The bounds are excluded because the room's state is known at those two times. */
export const isWithinBounds = (at: string, { after, by }: TimeBounds): boolean => (after === null || after < at) && at < by

/** Returns the owner at the given time during a broadcast, or `null` if the owner is unknown. */
const findOwnerInLife = <T>(life: RoomLifeSpan<T>, at: string): string | null =>
  getOwnerPeriodsInLife(life).findLast(({ since, sinceWithin }) => (since ?? sinceWithin!.by) <= at)?.value ?? null

type Lives = readonly RoomLifeSpan<RecordedFact>[]

/** A period in which the value of one field is unknown. */
export interface UncertainPeriod extends UncertainField {
  readonly life: number
}

/** Returns every period in which the value of a room field is unknown. Each period ends with the event that revealed the new value. */
export const findUncertainPeriods = (lives: Lives): readonly UncertainPeriod[] =>
  lives.flatMap((span, index) => {
    const owners = getOwnerPeriodsInLife(span)
    const attributes = getObservedFields(span).flatMap((field) => {
      const spans = buildFieldValuePeriods(span, ({ fact }) => withoutUnknownSeatMode(getReportedInfo(fact))[field])
      return findUncertainValues(field, spans)
    })
    const fields = [
      ...findUncertainStatus(span),
      ...findUncertainValues('owner', owners),
      ...findUncertainOwnerBetweenLives(owners.at(-1)?.value ?? null, lives[index + 1]),
      // Ignore the first known value of an attribute, because there is no evidence that the attribute changed.
      ...attributes.filter(({ candidates }) => candidates.length > 1),
    ]
    return fields.map((field) => ({ ...field, life: span.life }))
  })

/** Returns the periods in which a field's value is uncertain. Each change whose exact time is unknown produces one period. */
const findUncertainValues = <V, T>(field: string, spans: readonly FieldValuePeriod<V, T>[]): readonly UncertainField[] =>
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

/**
 * True if the room was created again but has no `RoomCreated` event. A reconciliation check or a second destroy callback can reveal this.
 */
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
  const [nextOwner] = getOwnerPeriodsInLife(next)
  if (nextOwner?.sinceWithin) {
    return nextOwner.value === owner ? [] : [{ field: 'owner', candidates: [...lastOwner, nextOwner.value], ...nextOwner.sinceWithin }]
  }
  // No event says who owned the room when it was re-created.
  return owner === null ? [] : [{ field: 'owner', candidates: lastOwner, after: next.earliestStart, by: next.placed[0]!.at }]
}

/**
 * Returns the names of the attributes that appear in reconciliation checks or `RoomDestroyed` events. These events report current values,
 * so they can reveal a change that no callback reported.
 */
const getObservedFields = ({ placed }: RoomLifeSpan<RecordedFact>): readonly (keyof RoomInfo)[] => {
  const observations = placed.filter(({ summary }) => !hasExactChangeTime(summary))
  return [...new Set(observations.flatMap(({ fact }) => Object.keys(getReportedInfo(fact)) as (keyof RoomInfo)[]))]
}
