import { getUtcOffsetMs } from '#formats'
import type { TimeBucket } from '#index'
import { splitByCalendar } from './days.js'

export const seriesSteps = ['minute', 'hour', 'day', 'week', 'month'] as const
export type SeriesStep = (typeof seriesSteps)[number]

export const maxSteps = 2000

const minuteMs = 60_000
const hourMs = 60 * minuteMs

/** Splits a time range at each full minute, hour, day, Monday, or month in a time zone. Returns undefined if there are more than `maxSteps`. */
export const splitIntoSteps = (from: number, to: number, step: SeriesStep, zone: string): readonly TimeBucket[] | undefined => {
  if (step !== 'minute' && step !== 'hour') {
    return splitByCalendar(from, to, step, zone, maxSteps)
  }
  const steps: TimeBucket[] = []
  let start = from
  while (start < to) {
    if (steps.length === maxSteps) {
      return undefined
    }
    const end = step === 'minute' ? findNextMultiple(start, minuteMs) : findNextFullHour(start, zone)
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
