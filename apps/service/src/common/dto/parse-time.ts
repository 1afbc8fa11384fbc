// Parses the times in requests. The result is in the ledger's format, UTC with milliseconds, or null if the text is invalid.

import { isTimeZone } from 'class-validator'
import { getStartOfDay, isCalendarDate } from '#formats'

/** The smallest accepted Unix timestamp in milliseconds (March 1973). A smaller number is most likely in seconds by mistake. */
export const minUnixTimestampMs = 1e11

/** In a URL, an unencoded plus sign is decoded as a space, so a space is also accepted as the sign of the offset. */
const timestampPattern = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(?:Z| ?([+ -])(\d\d)(?::?(\d\d))?)$/i

/**
 * Parses Unix milliseconds or an RFC 3339 timestamp. The timestamp may have a space instead of `T`, and an offset such as `+0800` or `+08`.
 * Digits beyond milliseconds are truncated.
 */
export const parseTime = (text: string): string | null => {
  if (/^\d+$/.test(text)) {
    return Number(text) >= minUnixTimestampMs ? toTimestamp(Number(text)) : null
  }
  const [, date, time, sign, offsetHours = '00', offsetMinutes = '00'] = timestampPattern.exec(text) ?? []
  if (date === undefined || !isCalendarDate(date)) {
    return null
  }
  return toTimestamp(Date.parse(`${date}T${time}${sign === '-' ? '-' : '+'}${offsetHours}:${offsetMinutes}`))
}

/** Parses a date such as `2026-03-29`, and returns the start of that day in `zone`. The caller must validate the time zone. */
export const parseDate = (text: string, zone: string): string | null => {
  if (!isCalendarDate(text)) {
    return null
  }
  return toTimestamp(getStartOfDay(text, zone))
}

/** The unambiguous three-letter time zone names. Node also accepts ambiguous ones, such as CST, IST, and BST. */
const unambiguousAbbreviations = ['UTC', 'UCT', 'GMT', 'WET', 'CET', 'MET', 'EET', 'CAT', 'EAT', 'JST', 'HST', 'PRC', 'ROC', 'ROK']

export const isUnambiguousTimeZone = (zone: unknown): boolean =>
  isTimeZone(zone) && (!/^[a-z]{3}$/i.test(String(zone)) || unambiguousAbbreviations.includes(String(zone).toUpperCase()))

/** Restores the plus sign in an offset such as `+08:00`. In a query string, an unencoded plus sign is decoded as a space. */
export const restorePlusSign = (zone: string): string => zone.replace(/^ (?=\d)/, '+')

/** Parses a time, or a date in the zone that the request names. An invalid zone is left for its own validation rule to report. */
export const parseTimeOrDate = (text: string, requestedZone: unknown): string | null => {
  if (!isCalendarDate(text)) {
    return parseTime(text)
  }
  const zone = restorePlusSign(String(requestedZone))
  return parseDate(text, isUnambiguousTimeZone(zone) ? zone : 'UTC')
}

/** Formats a time as RFC 3339. Returns null outside the years 0000 to 9999, because such timestamps do not sort correctly as strings. */
const toTimestamp = (unixMs: number): string | null => {
  const timestamp: string | null = new Date(unixMs).toJSON()
  return timestamp !== null && /^\d{4}-/.test(timestamp) ? timestamp : null
}
