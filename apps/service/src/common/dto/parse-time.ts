// Parses the times in requests. The result is in the ledger's format, UTC with milliseconds, or null if the text is invalid.

import { isTimeZone } from 'class-validator'
import { getStartOfDay, isCalendarDate, parseApiTime, toTimestamp } from '#formats'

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
    return parseApiTime(text)
  }
  const zone = restorePlusSign(String(requestedZone))
  return parseDate(text, isUnambiguousTimeZone(zone) ? zone : 'UTC')
}
