import { isCalendarDate } from './calendar.js'

/** The smallest accepted Unix timestamp in milliseconds (March 1973). A smaller number is most likely in seconds by mistake. */
export const minUnixTimestampMs = 1e11

/** In a URL, an unencoded plus sign is decoded as a space, so a space is also accepted as the sign of the offset. */
const timestampPattern = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(?:Z| ?([+ -])(\d\d)(?::?(\d\d))?)$/i

/**
 * Parses Unix milliseconds or an RFC 3339 timestamp. The timestamp may have a space instead of `T`, and an offset such as `+0800` or `+08`.
 * Digits beyond milliseconds are truncated. The result is UTC with milliseconds, or null if the text is invalid.
 */
export const parseApiTime = (text: string): string | null => {
  if (/^\d+$/.test(text)) {
    return Number(text) >= minUnixTimestampMs ? toTimestamp(Number(text)) : null
  }
  const [, date, time, sign, offsetHours = '00', offsetMinutes = '00'] = timestampPattern.exec(text) ?? []
  if (date === undefined || !isCalendarDate(date)) {
    return null
  }
  return toTimestamp(Date.parse(`${date}T${time}${sign === '-' ? '-' : '+'}${offsetHours}:${offsetMinutes}`))
}

/** Completes the sentence "The time must be …". */
export const apiTimeFormats = 'a timestamp with a time zone, such as 2026-03-26T17:29:16Z, or Unix milliseconds'

/** Formats a time as RFC 3339. Returns null outside the years 0000 to 9999, because such timestamps do not sort correctly as strings. */
export const toTimestamp = (unixMs: number): string | null => {
  const timestamp: string | null = new Date(unixMs).toJSON()
  return timestamp !== null && /^\d{4}-/.test(timestamp) ? timestamp : null
}
