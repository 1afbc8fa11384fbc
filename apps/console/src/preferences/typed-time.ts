import { formatForDateTimeInput, parseTime, parseTimeCandidates } from './time-input.js'
import type { TimeZoneChoice } from './time-zone.js'

const monthNames = 'january february march april may june july august september october november december'.split(' ')
const dayMs = 86_400_000
const daysAgoByWord = new Map([
  ['', 0],
  ['today', 0],
  ['今天', 0],
  ['yesterday', 1],
  ['昨天', 1],
])

const toDate = (time: number): string => new Date(time).toISOString().slice(0, 10)
const twoDigits = (value: number | string): string => String(value).padStart(2, '0')

/** Parses a relative time such as `3 min ago`, `2小时前`, or `just now`. Returns how long ago it was, in milliseconds. */
const parseElapsedMs = (text: string): number | undefined => {
  if (/^((just )?now|刚刚|现在)$/.test(text)) {
    return 0
  }
  const [, count, unit] = /^(\d{1,6}) ?(min|hr|h|分钟|小时)(?:ute|our)?s?\.? ?(?:ago|前)$/.exec(text) ?? []
  if (unit === undefined) {
    return undefined
  }
  return Number(count) * (unit === 'min' || unit === '分钟' ? 60_000 : 3_600_000)
}

/** Converts a date to the form `2026-12-25`. If the year is omitted, the most recent occurrence of that date is used. */
const normalizeDate = (text: string, today: string): string | undefined => {
  const daysAgo = daysAgoByWord.get(text)
  if (daysAgo !== undefined) {
    return toDate(Date.parse(today) - daysAgo * dayMs)
  }
  const match =
    /^(?<year>\d{4})[-/](?<month>\d\d?)[-/](?<day>\d\d?)$/.exec(text) ??
    /^(?:(?<year>\d{4})年)?(?<month>\d\d?)月(?<day>\d\d?)日 ?(?:星期.|周.)?$/.exec(text) ??
    /^(?:[a-z]+ )?(?<day>\d\d?) (?<month>[a-z]{3,})(?: (?<year>\d{4}))?$/.exec(text)
  if (!match) {
    return undefined
  }
  const { year, month, day } = match.groups!
  const monthNumber = Number(month) || monthNames.findIndex((name) => name.startsWith(month!)) + 1
  const monthAndDay = `${twoDigits(monthNumber)}-${twoDigits(day!)}`
  const latestYear = Number(today.slice(0, 4)) - (monthAndDay > today.slice(5) ? 1 : 0)
  return `${year ?? latestYear}-${monthAndDay}`
}

/** Matches an optional date, an optional time of day, and an optional time zone, such as `UTC`, `+8`, or `+05:30`. */
const dateAndTimePattern =
  /^(?<date>.*?) ?(?:(?:at )?(?<hours>\d\d?)(?<rest>:\d\d(?::\d\d(?:\.\d+)?)?) ?(?<zone>utc|gmt|z)?(?<offset>[+-]\d\d?(?::?\d\d)?)?)?$/

const formatOffset = (offset: string): string => {
  const [, sign, hours, minutes = '00'] = /^(.)(\d\d?):?(\d\d)?$/.exec(offset)!
  return `${sign}${twoDigits(hours!)}:${minutes}`
}

/** Returns today's date at a UTC offset such as `+07:00` or `Z`. An invalid offset counts as UTC here, and `parseTime` rejects it later. */
const getTodayAtOffset = (offset: string, now: Date): string => {
  const offsetMs = -Date.parse(`1970-01-01T00:00${offset}`) || 0
  return toDate(now.getTime() + offsetMs)
}

/**
 * Converts any time that the console displays, in either language, to a form that `parseTime` accepts. It also understands `today` and
 * `yesterday`. If the date is omitted, today is assumed. Text that is not recognized is returned unchanged.
 */
export const normalizeTypedTime = (typed: string, zone: TimeZoneChoice, now = new Date()): string => {
  const text = typed
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll('−', '-')
    .replaceAll(/[\s,]+/g, ' ')
    .trim()
  const elapsedMs = parseElapsedMs(text)
  if (elapsedMs !== undefined) {
    return new Date(now.getTime() - elapsedMs).toISOString()
  }
  const { date: dateText = '', hours, rest, zone: zoneName, offset } = dateAndTimePattern.exec(text)?.groups ?? {}
  const utcSuffix = zoneName ? 'Z' : ''
  const suffix = offset ? formatOffset(offset) : utcSuffix
  const today = suffix ? getTodayAtOffset(suffix, now) : formatForDateTimeInput(now.toISOString(), zone).slice(0, 10)
  const date = text === '' ? undefined : normalizeDate(dateText, today)
  if (date === undefined) {
    return typed
  }
  if (hours === undefined) {
    return date
  }
  return `${date} ${twoDigits(hours)}${rest}${suffix}`
}

/** Returns the instant that the user typed or pasted, in RFC 3339 format, or undefined if the text is invalid or ambiguous. */
export const parseTypedTime = (typed: string, zone: TimeZoneChoice, now = new Date()): string | undefined =>
  parseTime(normalizeTypedTime(typed, zone, now), zone)

/** A range of days in the displayed time zone, in the form `2026-12-25`. */
interface Days {
  readonly first: string
  readonly last: string
}

/**
 * Parses user input as a range of days. Returns undefined if the input is invalid. The input can be any time that `normalizeTypedTime`
 * accepts, or a period in the console's display format: a week, a month, or two dates separated by a dash.
 */
export const parseTypedDays = (typed: string, zone: TimeZoneChoice, now = new Date()): Days | undefined => {
  const parseDay = (text: string): string | undefined => {
    const [instant] = parseTimeCandidates(normalizeTypedTime(text, zone, now), zone)
    return instant && formatForDateTimeInput(instant, zone).slice(0, 10)
  }
  const text = typed.trim()
  const week = /^week of (.+)$/i.exec(text) ?? /^(.+)起的一周$/.exec(text)
  if (week) {
    const first = parseDay(week[1]!)
    return first === undefined ? undefined : { first, last: toDate(Date.parse(first) + 6 * dayMs) }
  }
  const isChineseMonth = /^\d{4}年\d\d?月$/.test(text)
  if (isChineseMonth || /^[a-z]{3,} \d{4}$/i.test(text)) {
    const first = parseDay(isChineseMonth ? `${text}1日` : `1 ${text}`)
    return first === undefined ? undefined : { first, last: toDate(Date.UTC(Number(first.slice(0, 4)), Number(first.slice(5, 7)), 0)) }
  }
  const days = text.split('–').map(parseDay)
  const [first, last] = [days[0], days.at(-1)]
  return first && last && days.length <= 2 ? { first, last } : undefined
}
