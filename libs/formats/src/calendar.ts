import { Temporal } from 'temporal-polyfill'

// In this file, a time zone is an IANA name or an offset such as `+08:00`. The default is the computer's time zone.

/** `Intl` also knows abbreviations such as JST, which `Temporal` rejects. */
const toTimeZoneId = (timeZone: string | undefined): string => new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone

/** Checks that the text is a date that exists, in the form `2026-03-29`. `Date.parse` would read February 30 as a day in March. */
export const isCalendarDate = (text: string): boolean => {
  try {
    return /^\d{4}-\d\d-\d\d$/.test(text) && Temporal.PlainDate.from(text).toString() === text
  } catch {
    return false
  }
}

/** Returns when a date such as `2026-03-29` starts in a time zone, in Unix milliseconds. */
export const getStartOfDay = (date: string, timeZone?: string): number =>
  Temporal.PlainDate.from(date).toZonedDateTime(toTimeZoneId(timeZone)).epochMilliseconds

/**
 * Returns the instants at which a time zone's clocks show a time such as `2026-03-29T02:30`, in Unix milliseconds. There are two in the hour
 * that repeats when clocks are set back, and none in the hour that is skipped.
 */
export const findInstants = (dateTime: string, timeZone?: string): readonly number[] => {
  const wallClock = Temporal.PlainDateTime.from(dateTime)
  const instants = (['earlier', 'later'] as const)
    .map((disambiguation) => wallClock.toZonedDateTime(toTimeZoneId(timeZone), { disambiguation }))
    .filter((time) => time.toPlainDateTime().equals(wallClock))
  return [...new Set(instants.map(({ epochMilliseconds }) => epochMilliseconds))]
}
