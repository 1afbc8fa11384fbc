import { useEffect, useMemo, useState } from 'react'
import { isCalendarDate } from '#formats'
import type { SearchParams } from './filters.js'
import { parseTime, formatForDateTimeInput } from '../preferences/time-input.js'
import { toLocale, usePreferences, useShortTimeFormat, useUiStrings } from '../preferences/preferences.js'
import type { TimeZoneChoice } from '../preferences/time-zone.js'

/** A range of days and its start and end times. */
export interface Period {
  /** The dates in the displayed time zone, such as `2026-03-29`. Future dates are excluded. */
  readonly dates: readonly string[]
  /** The start of the period, in RFC 3339 format. */
  readonly from: string
  /**
   * The end of the period, in RFC 3339 format. It is capped at the current time, so that a broadcast that is still live has the same
   * duration in every total on the page.
   */
  readonly to: string
  /** The end of the last day, which can be in the future. Use it for a download, and for a list that should include new items. */
  readonly end: string
  /** The end of the last day in `dates`. */
  readonly endOfDates: string
  readonly today: string
  /** The reference date. For a calendar period, the period is the one that contains this date. */
  readonly date: string
  /** The last date of the period, which can be in the future. */
  readonly lastDate: string
  readonly kind: 'last7Days' | 'last30Days' | 'day' | 'week' | 'month' | 'quarter' | 'range'
  /** A date in the previous period. It is set only for a calendar period. */
  readonly previousDate?: string
  /** A date in the next period, if that period has started. */
  readonly nextDate?: string
}

const dayMs = 24 * 3_600_000
/** Adds days to a date such as `2026-03-29`. */
export const addDays = (date: string, days: number): string => new Date(Date.parse(date) + days * dayMs).toISOString().slice(0, 10)

/** Divides the year into blocks of `count` months, and returns the first day and the length of the block that contains a date. */
const findMonths = (date: string, count: number): readonly [first: string, days: number] => {
  const [year, month] = [new Date(date).getUTCFullYear(), new Date(date).getUTCMonth()]
  const firstMonth = month - (month % count)
  const start = Date.UTC(year, firstMonth)
  return [new Date(start).toISOString().slice(0, 10), (Date.UTC(year, firstMonth + count) - start) / dayMs]
}

/**
 * Maps each period type (day, week, month, or quarter) to a function that finds the period containing a date. The function returns the period's
 * first day and its length in days.
 */
const spans = new Map<string, (date: string) => readonly [first: string, days: number]>(
  Object.entries({
    day: (date) => [date, 1],
    // Weeks start on Monday (ISO 8601).
    week: (date) => [addDays(date, -((new Date(date).getUTCDay() + 6) % 7)), 7],
    month: (date) => findMonths(date, 1),
    quarter: (date) => findMonths(date, 3),
  }),
)

const isDate = (text = ''): boolean => /^20\d\d-\d\d-\d\d$/.test(text) && isCalendarDate(text)

/**
 * Derives the period from the query string.
 * - `from` and `to` give the first and last day. They take precedence over `period`.
 * - A `period` of day, week, month, or quarter selects the period that contains `date`, which defaults to today.
 * - With the prefix `last-`, as in `last-quarter`, it selects the period before the current one.
 * - `period=7d` selects the last 7 days.
 * - Otherwise, the period is the last 30 days.
 * @param selectedAt Decides which calendar period is the current one, so that an open page keeps its month when the next one begins.
 */
const resolvePeriod = ({ period = '', date, from, to }: SearchParams, zone: TimeZoneChoice, now: Date, selectedAt: Date): Period => {
  const toDate = (time: Date): string => formatForDateTimeInput(time.toISOString(), zone).slice(0, 10)
  const [today, defaultDate] = [toDate(now), toDate(selectedAt)]
  const unit = period.replace(/^last-/, '')
  const span = spans.get(unit)
  const requestedDate = span && unit !== period ? addDays(span(defaultDate)[0], -1) : date
  const wantedDate = isDate(requestedDate) ? requestedDate! : defaultDate
  const selectedDate = wantedDate < today ? wantedDate : today
  const hasDateRange = isDate(from) && isDate(to) && from! <= to! && from! <= today
  const defaultKind = period === '7d' ? 'last7Days' : 'last30Days'
  const namedKind = span ? (unit as Period['kind']) : defaultKind
  const resolveRange = (): readonly [first: string, days: number] => {
    if (hasDateRange) {
      return [from!, (Date.parse(to!) - Date.parse(from!)) / dayMs + 1]
    }
    if (span) {
      return span(selectedDate)
    }
    return period === '7d' ? [addDays(today, -6), 7] : [addDays(today, -29), 30]
  }
  const [first, days] = resolveRange()
  const next = addDays(first, days)
  const end = parseTime(next, zone)!
  return {
    dates: Array.from({ length: days }, (_, index) => addDays(first, index)).filter((day) => day <= today),
    from: parseTime(first, zone)!,
    to: end < now.toISOString() ? end : now.toISOString(),
    end,
    endOfDates: next <= today ? end : parseTime(addDays(today, 1), zone)!,
    today,
    date: selectedDate,
    lastDate: addDays(next, -1),
    kind: hasDateRange ? 'range' : namedKind,
    ...(span && !hasDateRange && { previousDate: addDays(first, -1) }),
    ...(span && !hasDateRange && next <= today && { nextDate: next }),
  }
}

/** Returns the memoized period for a query string (see `resolvePeriod`). "Now" advances when the user changes a filter or returns to the tab. */
export const usePeriod = (search: SearchParams = noFilters): Period => {
  const { zone } = usePreferences()
  const filterKey = JSON.stringify(search)
  const periodKey = JSON.stringify([search['period'], search['date'], search['from'], search['to']])
  const [clock, setClock] = useState(() => ({ filterKey, periodKey, now: new Date(), selectedAt: new Date() }))
  if (clock.filterKey !== filterKey) {
    setClock(({ selectedAt }) => ({
      filterKey,
      periodKey,
      now: new Date(),
      selectedAt: clock.periodKey === periodKey ? selectedAt : new Date(),
    }))
  }
  useEffect(() => {
    const listening = new AbortController()
    const advance = () => document.hidden || setClock((previous) => ({ ...previous, now: new Date() }))
    addEventListener('focus', advance, { signal: listening.signal })
    document.addEventListener('visibilitychange', advance, { signal: listening.signal })
    return () => listening.abort()
  }, [])
  return useMemo(() => resolvePeriod(search, zone, clock.now, clock.selectedAt), [search, zone, clock])
}
const noFilters = {}

/** Returns the name of a period, such as `Last 7 days` or `December 2026`, the dates that it covers, and where it ends early. */
export const usePeriodName = ({
  kind,
  dates,
  lastDate,
  to,
  end,
}: Period): { readonly name: string; readonly range: string; readonly asOf: string | undefined } => {
  const formatTime = useShortTimeFormat()
  const texts = useUiStrings().broadcasts
  const locale = toLocale(usePreferences().language)
  const first = new Date(dates[0]!)
  const createFormat = (options: Intl.DateTimeFormatOptions) => new Intl.DateTimeFormat(locale, { ...options, timeZone: 'UTC' })
  const dateFormat = createFormat({ dateStyle: 'medium' })
  const range = [...new Set([first, new Date(lastDate)].map((date) => dateFormat.format(date)))].join(' – ')
  const names = {
    last7Days: texts.last7Days,
    last30Days: texts.last30Days,
    day: createFormat({ dateStyle: 'full' }).format(first),
    week: texts.weekOf(dateFormat.format(first)),
    month: createFormat({ year: 'numeric', month: 'long' }).format(first),
    quarter: texts.quarterOf(first.getUTCFullYear(), Math.floor(first.getUTCMonth() / 3) + 1),
    range,
  }
  return { name: names[kind], range, asOf: to < end ? texts.asOf(formatTime(to)) : undefined }
}
