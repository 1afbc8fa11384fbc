/**
 * An independent implementation of the rules for time on air. It is deliberately simple and slow, and shares no code with the domain, so
 * that property tests can compare the two.
 */
import type { OnAirEvent } from '../../src/index.js'
import type { ReferenceBroadcast } from './broadcasts.js'
import type { ReferenceBounds } from './owners.js'

export interface ReferencePeriod {
  life: number
  account: string
  seat: number
  since: string | null
  sinceWithin?: ReferenceBounds
  until: string | null
  untilWithin?: ReferenceBounds
  endedBy: string | null
}

/** The time from `from` up to, but not including, `to`, in Unix milliseconds. */
export interface Interval {
  readonly from: number
  readonly to: number
}

type PeriodEnd = Pick<ReferencePeriod, 'until' | 'untilWithin' | 'endedBy'>

const getTime = (event: OnAirEvent): string => event.metadata.occurredAt
const isFromCheck = (event: OnAirEvent): boolean => event.metadata.source === 'reconciliation'
const getLatestTime = (...times: readonly (string | null | undefined)[]): string | null =>
  times
    .filter((time) => typeof time === 'string')
    .toSorted()
    .at(-1) ?? null
const getEarliestStart = (life: ReferenceBroadcast): string | null => life.startedAt ?? life.startedWithin?.after ?? null
const listSeats = (event: OnAirEvent) => (event.type === 'SeatsChanged' ? event.data.seats : [])
const findLastReport = (events: readonly OnAirEvent[], seat: number): OnAirEvent | undefined =>
  events.findLast((event) => listSeats(event).some(({ index }) => index === seat))

/**
 * Returns the range of possible times for a seat change that a reconciliation check found. The change happened after the life began, and
 * after the seat was last reported or checked.
 */
const getCheckBounds = (life: ReferenceBroadcast, check: OnAirEvent, earlier: readonly OnAirEvent[], seat: number): ReferenceBounds => ({
  after: getLatestTime(getEarliestStart(life), check.metadata.occurredAfter, findLastReport(earlier, seat)?.metadata.occurredAt),
  by: getTime(check),
})

/** A life starts with free seats. A seat that an event does not list is unchanged, unless its holder moves to another seat. */
const findHolder = (events: readonly OnAirEvent[], seat: number): string | null => {
  const listings = events.flatMap(listSeats)
  const listing = listings.findLast(({ index }) => index === seat)
  const hasMoved = listings.findLast(({ account }) => account === listing?.account) !== listing
  return listing && !hasMoved ? listing.account : null
}

/**
 * A life starts with nobody offline. Taking a seat implies being online, so an account is online if it took a seat after it was last
 * reported offline. If a check found the account on the seat, even the earliest possible time must be after that report.
 */
const isOnline = (life: ReferenceBroadcast, events: readonly OnAirEvent[], account: string): boolean => {
  const report = events.findLast((event) => event.type === 'PresenceChanged' && event.data.accounts.includes(account))
  if (report?.type !== 'PresenceChanged' || report.data.online) {
    return true
  }
  return events.some((event, position) => {
    const earlier = events.slice(0, position)
    const seat = listSeats(event).find((listing) => listing.account === account)
    if (!seat || findHolder(earlier, seat.index) === account) {
      return false
    }
    return isFromCheck(event)
      ? (getCheckBounds(life, event, earlier, seat.index).after ?? '') >= getTime(report)
      : getTime(event) > getTime(report)
  })
}

/** Returns the events of a life in the order in which they occurred. If its start or end is uncertain, the widest range is used. */
const selectEvents = (life: ReferenceBroadcast, events: readonly OnAirEvent[]): OnAirEvent[] => {
  const start = getEarliestStart(life) ?? ''
  const end = life.endedAt ?? life.endedWithin?.by
  return [...new Map(events.map((event) => [event.id, event])).values()]
    .filter((event) => getTime(event) >= start && (end === undefined || getTime(event) < end))
    .toSorted((a, b) => getTime(a).localeCompare(getTime(b)) || a.type.localeCompare(b.type))
}

const endByEvent = (
  life: ReferenceBroadcast,
  event: OnAirEvent,
  earlier: readonly OnAirEvent[],
  seat: number,
  since: string,
): PeriodEnd => {
  const by = getTime(event)
  if (isFromCheck(event)) {
    const after = getLatestTime(since, getCheckBounds(life, event, earlier, seat).after)
    return { until: null, untilWithin: { after, by }, endedBy: 'reconciliation' }
  }
  if (event.type === 'SeatsChanged') {
    return { until: by, endedBy: 'left-seat' }
  }
  if (event.data.cause === 'HeartbeatInterrupt') {
    const after = getLatestTime(since, new Date(Date.parse(by) - 110_000).toISOString())
    return { until: null, untilWithin: { after, by }, endedBy: 'offline' }
  }
  return { until: by, endedBy: 'offline' }
}

const endWithLife = ({ status, endedAt, endedWithin }: ReferenceBroadcast, since: string): PeriodEnd => {
  if (endedWithin) {
    return { until: null, untilWithin: { after: getLatestTime(since, endedWithin.after), by: endedWithin.by }, endedBy: 'room-ended' }
  }
  return { until: endedAt, endedBy: status === 'ended' ? 'room-ended' : null }
}

/** Finds out who is on air in each seat after each event. Consecutive events with the same account on air form one period. */
export const referencePeriods = (life: ReferenceBroadcast, allEvents: readonly OnAirEvent[]): ReferencePeriod[] => {
  const events = selectEvents(life, allEvents)
  const seats = new Set(events.flatMap(listSeats).map(({ index }) => index))
  return [...seats].flatMap((seat) => {
    const accountsOnAir = events.map((_, position) => {
      const known = events.slice(0, position + 1)
      const holder = findHolder(known, seat)
      return holder !== null && isOnline(life, known, holder) ? holder : null
    })
    return accountsOnAir.flatMap((account, first): ReferencePeriod[] => {
      if (account === null || account === accountsOnAir[first - 1]) {
        return []
      }
      const event = events[first]!
      const since = getTime(event)
      const start = isFromCheck(event) ? { since: null, sinceWithin: getCheckBounds(life, event, events.slice(0, first), seat) } : { since }
      const last = accountsOnAir.findIndex((other, position) => position > first && other !== account)
      const end = last < 0 ? endWithLife(life, since) : endByEvent(life, events[last]!, events.slice(0, last), seat, since)
      return [{ life: life.life, account, seat, ...start, ...end }]
    })
  })
}

/** Returns the time in which the account was certainly on air: from the period's latest possible start to its earliest possible end. */
export const getCertainInterval = (
  { since, sinceWithin, until, untilWithin }: Pick<ReferencePeriod, 'since' | 'sinceWithin' | 'until' | 'untilWithin'>,
  now: number,
): Interval => {
  const end = until ?? untilWithin?.after
  return { from: Date.parse(since ?? sinceWithin!.by), to: end ? Date.parse(end) : now }
}

/** Returns the number of seconds that are covered by `intervals` but not by `exceptions`. Overlaps count once. */
export const countSeconds = (intervals: readonly Interval[], exceptions: readonly Interval[] = []): number => {
  const edges = [...intervals, ...exceptions].flatMap(({ from, to }) => [from, to]).toSorted((a, b) => a - b)
  const covers = (list: readonly Interval[], time: number): boolean => list.some(({ from, to }) => from <= time && time < to)
  const lengths = edges.map((edge, index) => (covers(intervals, edge) && !covers(exceptions, edge) ? edges[index + 1]! - edge : 0))
  return lengths.reduce((sum, length) => sum + length, 0) / 1000
}

/** Returns a broadcast's `onAir`, ordered by account, and its `onAirSeconds`. */
export const referenceTimeOnAir = (life: ReferenceBroadcast, events: readonly OnAirEvent[], now: number) => {
  if (!selectEvents(life, events).some(({ type }) => type === 'SeatsChanged')) {
    return { onAir: null, onAirSeconds: null }
  }
  const periods = referencePeriods(life, events)
  const sum = (list: readonly ReferencePeriod[]): number => countSeconds(list.map((period) => getCertainInterval(period, now)))
  const accounts = [...new Set(periods.map(({ account }) => account))].toSorted()
  const onAir = accounts.map((account) => ({ account, seconds: sum(periods.filter((period) => period.account === account)) }))
  return { onAir, onAirSeconds: sum(periods) }
}
