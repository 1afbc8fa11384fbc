import { getUtcOffsetMs } from './time-zone.js'

const dayMs = 24 * 3_600_000

/** Checks that the text is a date that exists, in the form `2026-03-29`. `Date.parse` alone would read February 30 as a day in March. */
export const isCalendarDate = (text: string): boolean => {
  const time = new Date(`${text}T00:00Z`)
  return /^\d{4}-\d\d-\d\d$/.test(text) && !Number.isNaN(time.getTime()) && time.toISOString().startsWith(text)
}

/** Reads a local time with the UTC offsets of the day before and the day after, because daylight saving time may begin or end near it. */
const listCandidates = (wallClockMs: number, timeZone: string | undefined): readonly number[] => {
  const offsets = new Set([wallClockMs - dayMs, wallClockMs + dayMs].map((time) => getUtcOffsetMs(time, timeZone)))
  return [...offsets].map((offset) => wallClockMs - offset).toSorted((a, b) => a - b)
}

/** Returns when a date such as `2026-03-29` starts in a time zone, in Unix milliseconds. */
export const getStartOfDay = (date: string, timeZone?: string): number => {
  const utcMidnight = Date.parse(date)
  return Math.min(...listCandidates(utcMidnight, timeZone).filter((time) => time + getUtcOffsetMs(time, timeZone) >= utcMidnight))
}

/**
 * Returns the instants at which a time zone's clocks show a time, in Unix milliseconds. There are two in the hour that repeats when clocks
 * are set back, and none in the hour that is skipped.
 * @param wallClockMs The local time, parsed as if it were UTC.
 */
export const findInstants = (wallClockMs: number, timeZone?: string): readonly number[] =>
  listCandidates(wallClockMs, timeZone).filter((time) => time + getUtcOffsetMs(time, timeZone) === wallClockMs)
