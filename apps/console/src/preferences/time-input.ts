import { findInstants, getStartOfDay, getUtcOffsetMs, isCalendarDate } from '#formats'
import { formatUtcOffset, toIntlTimeZone, type TimeZoneChoice } from './time-zone.js'

/**
 * Returns every instant, in RFC 3339 format, that the text can refer to. The text is either an RFC 3339 timestamp or a time
 * without an offset (`2026-03-26 17:29`), which is read in the displayed time zone.
 *
 * There are two results for the hour that repeats when clocks are set back. There are none for invalid text or for the hour that
 * is skipped when clocks are set forward.
 */
export const parseTimeCandidates = (text: string, zone: TimeZoneChoice): readonly string[] => {
  const iso = text.trim().replace(' ', 'T')
  // Require a full date, because `Date` accepts many other strings, even "5".
  const [day] = /^\d{4}-\d\d-\d\d/.exec(iso) ?? []
  if (!day || !isCalendarDate(day)) {
    return []
  }
  const timeZone = toIntlTimeZone(zone)
  if (iso === day) {
    return [new Date(getStartOfDay(day, timeZone)).toISOString()]
  }
  const hasOffset = /(Z|[+-]\d\d:?\d\d)$/i.test(iso.slice(day.length))
  const wallClock = Date.parse(hasOffset ? iso : `${iso}Z`)
  if (Number.isNaN(wallClock)) {
    return []
  }
  if (hasOffset) {
    return [new Date(wallClock).toISOString()]
  }
  return findInstants(wallClock, timeZone).map((time) => new Date(time).toISOString())
}

/** Returns the instant that the text refers to, or undefined if the text is invalid or ambiguous. See `parseTimeCandidates`. */
export const parseTime = (text: string, zone: TimeZoneChoice): string | undefined => {
  const [instant, ...others] = parseTimeCandidates(text, zone)
  return others.length > 0 ? undefined : instant
}

/** Appends the time zone's UTC offset at the given instant to a time that has none, as in `2026-10-25 02:30+01:00`. */
export const appendUtcOffset = (text: string, instant: string, zone: TimeZoneChoice): string =>
  `${text.trim()}${formatUtcOffset(instant, zone)}`

/** Formats a timestamp for a `datetime-local` input, in the displayed time zone and with millisecond precision. */
export const formatForDateTimeInput = (at: string, zone: TimeZoneChoice): string => {
  const time = Date.parse(at)
  return new Date(time + getUtcOffsetMs(time, toIntlTimeZone(zone))).toISOString().slice(0, -1)
}
