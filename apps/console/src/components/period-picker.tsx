import { ChevronLeft, ChevronRight } from 'lucide-react'
import { useUiStrings } from '../preferences/preferences.js'
import { DateField } from './date-field.js'
import { useFilters, type SearchParams } from './filters.js'
import { Select } from './form.js'
import { Button } from './page.js'
import type { Period } from './period.js'

interface PeriodPickerProps {
  /** The result of `usePeriod` for the page's query string. */
  readonly period: Period
  /** Shows the first and last day of every period, not only of a custom range. */
  readonly showsRange?: boolean
  /** Adds the option "All time", and makes it the default. */
  readonly allowsAllTime?: boolean
}

/** Returns true if the query string selects no period. */
export const isAllTime = (search: SearchParams, { kind }: Period): boolean => kind === 'last30Days' && search['period'] !== '30d'

/** Returns a function that replaces the period in the URL and keeps the other filters. */
export const useSetPeriod = (): ((params: SearchParams) => void) => {
  const [search, setFilters] = useFilters()
  return (params) => setFilters({ ...search, period: undefined, date: undefined, from: undefined, to: undefined, ...params })
}

/** The fields that select a recent period, a calendar period, or a custom range. Place them in a `FilterBar`. */
export const PeriodPicker = ({ period, showsRange, allowsAllTime }: PeriodPickerProps) => {
  const { broadcasts: texts, allTime } = useUiStrings()
  const [search] = useFilters()
  const setPeriod = useSetPeriod()
  const { kind, dates, today, previousDate, nextDate } = period
  const range = { from: dates[0]!, to: dates.at(-1)! }
  const selectKind = (value: string) =>
    setPeriod(value === 'range' ? range : { period: value || undefined, date: previousDate && search['date'] })
  const setDate = (date: string | undefined) => setPeriod({ period: kind, date })
  const setEdge = (edge: 'from' | 'to', date: string) => {
    const newRange = { ...range, [edge]: date }
    setPeriod(newRange.from > newRange.to ? { from: date, to: date } : newRange)
  }
  const hasRangeFields = showsRange || kind === 'range'
  const last30DaysValue = allowsAllTime ? '30d' : ''
  return (
    <>
      <label>
        {texts.period}
        <Select
          options={{ ...(allowsAllTime && { '': allTime }), '7d': texts.last7Days, [last30DaysValue]: texts.last30Days, ...texts.periods }}
          value={{ range: 'range', last30Days: isAllTime(search, period) ? '' : last30DaysValue }[kind as string] ?? search['period']}
          onChange={({ target }) => selectKind(target.value)}
        />
      </label>
      {(hasRangeFields || previousDate) && (
        <div className="fields period">
          {hasRangeFields ? (
            <>
              <DateField label={texts.from} max={today} value={range.from} onChange={(date) => setEdge('from', date)} />
              <DateField label={texts.to} max={today} value={range.to} edge="last" onChange={(date) => setEdge('to', date)} />
            </>
          ) : (
            <DateField label={texts.date} max={today} value={period.date} onChange={setDate} />
          )}
          {previousDate && (
            <span className="stepper">
              <Button icon={ChevronLeft} aria-label={texts.previous} onClick={() => setDate(previousDate)} />
              <Button icon={ChevronRight} aria-label={texts.next} onClick={() => setDate(nextDate)} disabled={!nextDate} />
            </span>
          )}
        </div>
      )}
    </>
  )
}
