import { getUtcOffsetMs } from '#formats'
import type { TimeBucket } from '#index'
import { parseDate } from '../common/dto/parse-time.js'
import { splitIntoDays } from './days.js'

export const seriesSteps = ['minute', 'hour', 'day', 'week', 'month'] as const
export type SeriesStep = (typeof seriesSteps)[number]

export const maxSteps = 2000

const minuteMs = 60_000
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs

const findNextStep: Readonly<Record<Exclude<SeriesStep, 'day'>, (time: number, zone: string) => number>> = {
  minute: (time) => findNextMultiple(time, minuteMs),
  hour: (time, zone) => findNextFullHour(time, zone),
  week: (time, zone) => findStartOfDay(time, zone, (today) => today.getTime() + (7 - ((today.getUTCDay() + 6) % 7)) * dayMs),
  month: (time, zone) => findStartOfDay(time, zone, (today) => today.setUTCMonth(today.getUTCMonth() + 1, 1)),
}

/** Splits a time range at each full minute, hour, day, Monday, or month in a time zone. Returns undefined if there are more than `maxSteps`. */
export const splitIntoSteps = (from: number, to: number, step: SeriesStep, zone: string): readonly TimeBucket[] | undefined => {
  if (step === 'day') {
    return splitIntoDays(from, to, zone, maxSteps)
  }
  const steps: TimeBucket[] = []
  let start = from
  while (start < to) {
    if (steps.length === maxSteps) {
      return undefined
    }
    const end = findNextStep[step](start, zone)
    steps.push({ key: '', from: start, to: Math.min(end, to) })
    start = end
  }
  return steps
}

const findNextMultiple = (time: number, unit: number): number => (Math.floor(time / unit) + 1) * unit

const findNextFullHour = (time: number, zone: string): number => {
  const offset = getUtcOffsetMs(time, zone)
  const candidate = findNextMultiple(time + offset, hourMs) - offset
  // A clock change of half an hour, as on Lord Howe Island, moves the next full hour.
  return (candidate + getUtcOffsetMs(candidate, zone)) % hourMs === 0 ? candidate : findNextFullHour(candidate, zone)
}

/** @param selectDay Gets the local time at `time` as if it were UTC, and returns any such time of a later day. */
const findStartOfDay = (time: number, zone: string, selectDay: (today: Date) => number): number => {
  const date = new Date(selectDay(new Date(time + getUtcOffsetMs(time, zone)))).toISOString().slice(0, 10)
  const start = parseDate(date, zone)
  // There is no such day after the year 9999.
  return start === null ? Infinity : Date.parse(start)
}
