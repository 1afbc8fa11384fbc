/** Divides a broadcast into the periods in which a field had one value. */
import { isSameValue } from '../events/compare-values.js'
import { isOkFinding } from '../events/ok-finding.js'
import type { RoomLifeSpan, SpanEnd } from './life-spans.js'
import type { TimeBounds } from './room-state.js'
import { getEarliestChangeTime, maxVendorClockLeadMs, type FactSummary, type RoomTimelineEntry } from '../time/timeline.js'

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
  /** True if only the vendor's OK has shown the value. The vendor may have ignored that command. */
  readonly restsOnOk?: boolean
}

/** Returns the known owners of a room during one broadcast, each with the interval in which they owned it. */
export const getOwnerPeriodsInLife = <T>(life: RoomLifeSpan<T>): readonly FieldValuePeriod<string, T>[] =>
  buildFieldValuePeriods(life, ({ summary }) => summary.to)

/**
 * Splits a broadcast into intervals in which a field had a single value.
 * @param getValue Returns the value that an event reports for the field, if any.
 */
export const buildFieldValuePeriods = <V, T>(
  { placed, earliestStart, end }: RoomLifeSpan<T>,
  getValue: (placed: RoomTimelineEntry<T>) => V | undefined,
): readonly FieldValuePeriod<V, T>[] => {
  const spans: FieldValuePeriod<V, T>[] = []
  /** The last time at which the field's most recent value was confirmed. */
  let lastKnownAt = earliestStart
  /** The latest findings that only repeated that value, with the time at which it was known before each. */
  let repetitions: { readonly by: string; readonly knownBefore: string | null }[] = []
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
    const isShownAgain = latest && !isOkFinding(summary) && isSameValue(isChange ? reportedFrom : value, latest.value)
    if (latest?.restsOnOk && isShownAgain) {
      Object.assign(latest, { restsOnOk: false })
    }
    if (latest && !isChange && isSameValue(value, latest.value)) {
      repetitions = summary.window ? [...repetitions.filter(({ by }) => by >= at), { by: summary.window.by, knownBefore: lastKnownAt }] : []
      lastKnownAt = at
      continue
    }
    // A read may have followed a callback in its window. If it has the callback's new value, it says nothing about the time before.
    const overtaken = latest && isSameValue(value, latest.value) ? repetitions.find(({ by }) => by >= at) : undefined
    lastKnownAt = overtaken ? overtaken.knownBefore : lastKnownAt
    repetitions = []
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
      restsOnOk: isOkFinding(summary),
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
 * check at 10:00:00 can see a new owner whose callback is timestamped 10:00:02. Only a command's own callback replaces its OK.
 */
const explainsCheck = <V, T>(
  { at, summary }: RoomTimelineEntry<T>,
  reportedFrom: V,
  { reportedBy: check }: FieldValuePeriod<V, T>,
  spanBeforeCheck: FieldValuePeriod<V, T> | undefined,
): boolean =>
  !hasExactChangeTime(check.summary) &&
  check.summary.type !== 'RoomDestroyed' &&
  (!isOkFinding(check.summary) || check.summary.operationId === summary.operationId) &&
  (!spanBeforeCheck || isSameValue(reportedFrom, spanBeforeCheck.value)) &&
  Date.parse(at) - Date.parse(check.at) <= maxVendorClockLeadMs

/** Sets the end of a span in place, overwriting the existing end if there is one. */
const setSpanEnd = (span: { until: string | null; untilWithin?: TimeBounds }, end: NonNullable<SpanEnd>): void => {
  span.until = 'until' in end ? end.until : null
  span.untilWithin = 'until' in end ? undefined : end.untilWithin
}
