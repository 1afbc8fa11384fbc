import type { TimeSource } from '#room'
import type { FieldReader } from './field-reader.js'

/** Past this our times would get a fifth digit for the year and no longer sort as text: what is later is shown as this. */
const endOfTime = Date.parse('9999-12-31T23:59:59.999Z')

/**
 * Units by the size of the number: below the first bound it is seconds, as which it reaches the year 5138; as the next smaller unit
 * the bound lies in March 1973, and so on.
 */
const units = [
  { below: 1e11, inMs: 1_000 },
  { below: 1e14, inMs: 1 },
  { below: 1e17, inMs: 1e-3 },
  { below: 1e20, inMs: 1e-6 },
]

/** With a smaller number a fraction makes no time (1978 and later) that anybody means. */
const leastWithFraction = 2 ** 28

/**
 * Unix milliseconds of anything that means one moment, cut to the millisecond: a Unix time in seconds, milliseconds, microseconds or
 * nanoseconds, as a number or as text, also with a fraction or an exponent; a date with its time, as RFC 3339 or nearly so (in UTC
 * where it names no offset); and as mail, HTTP and access logs write it. Undefined for anything else; 0 and less say no time.
 */
export const toUnixMs = (value: unknown): number | undefined => {
  if (typeof value === 'number') {
    return fromNumber(value)
  }
  if (typeof value !== 'string') {
    return undefined
  }
  const text = value.trim()
  return /^\d+(\.\d*)?(e\+?\d\d?)?$/i.test(text) ? fromNumber(Number(text)) : fromDate(text)
}

const fromNumber = (time: number): number | undefined => {
  if (!(time > 0) || (time < leastWithFraction && !Number.isInteger(time))) {
    return undefined
  }
  const unit = units.find(({ below }) => time < below)
  // Rounded to the microsecond first: 1772362800.31 seconds are a little less than 310 ms in binary.
  return unit ? Math.min(endOfTime, Math.floor(Math.round(time * unit.inMs * 1_000) / 1_000)) : endOfTime
}

const iso = /^(\d{4})[-/](\d\d)[-/](\d\d)(?:T| +)(\d\d:\d\d)(:\d\d)?(?:[.,](\d+))? ?(Z|UTC|GMT|[+-]\d\d(?::?\d\d)?)?$/i
/** `Sun, 01 Mar 2026 11:00:00 GMT` and `01/Mar/2026:11:00:00 +0000`. */
const withMonth = /^(?:[a-z]{3}, )?(\d\d?)[ /-]([a-z]{3})[ /-](\d{4})[ :](\d\d:\d\d:\d\d) (Z|UTC|GMT|[+-]\d{4})$/i

const fromDate = (text: string): number | undefined => {
  const [, year, month, day, minutes, seconds = ':00', fraction = '0', offset = 'Z'] = iso.exec(text) ?? []
  const time = year
    ? isInCalendar(`${year}-${month}-${day}`) &&
      Date.parse(`${year}-${month}-${day}T${minutes}${seconds}.${fraction.padEnd(3, '0').slice(0, 3)}${offsetOf(offset)}`)
    : Date.parse(withMonth.exec(text)?.slice(1).join(' ') ?? '')
  return time && time > 0 ? Math.min(endOfTime, time) : undefined
}

/** `Date.parse` takes February 30th for March 2nd. */
const isInCalendar = (date: string): boolean => {
  const time = Date.parse(`${date}T00:00:00Z`)
  return !Number.isNaN(time) && new Date(time).toISOString().startsWith(date)
}

/** As RFC 3339 has it: `+08` and `+0800` are `+08:00`. */
const offsetOf = (offset: string): string =>
  /^[+-]/.test(offset) ? `${offset.slice(0, 3)}:${offset.slice(3).replace(':', '') || '00'}` : 'Z'

export const toRfc3339 = (unixMs: number): string => new Date(unixMs).toISOString()

export interface OccurrenceTime {
  readonly occurredAt: string
  readonly timeSource: TimeSource
  /** The vendor's time, if it was not believed. */
  readonly claimedAt?: string
}

export interface OccurrenceTimeContext {
  readonly isCreate: boolean
  /** RFC 3339 UTC with milliseconds, as the next. */
  readonly now: string
  /** Undefined where nobody knows when the callback was received. */
  readonly receivedAt: string | undefined
  readonly isPlausible: (claimed: string, receivedAt: string) => boolean
}

/**
 * When it happened: EventTime, which stands at top level, inside RoomInfo or nowhere (trtc 64422, cn 647/110679); for a
 * create without it CreateTime; else the time of receipt. So does what claims a time that cannot be: a wrong time must not cost
 * the fact, and must not order it either.
 * @returns undefined where none of them is known
 */
export const readOccurrenceTime = (
  body: FieldReader,
  info: FieldReader,
  { isCreate, now, receivedAt, isPlausible }: OccurrenceTimeContext,
): OccurrenceTime | undefined => {
  // Both are read in any case, so that what is left out is named.
  const inner = info.value('EventTime', toUnixMs)
  const eventTime = body.value('EventTime', toUnixMs) ?? inner
  const createTime = isCreate ? readCreateTime(info) : undefined
  const said = eventTime ?? createTime
  const claimedAt = said === undefined ? undefined : toRfc3339(said)
  if (claimedAt !== undefined && isPlausible(claimedAt, receivedAt ?? now)) {
    return { occurredAt: claimedAt, timeSource: eventTime === undefined ? 'createTime' : 'eventTime' }
  }
  return receivedAt === undefined
    ? undefined
    : { occurredAt: receivedAt, timeSource: 'received', ...(claimedAt !== undefined && { claimedAt }) }
}

/** Unix milliseconds. Documented in seconds, which is all that it then is known to. */
export const readCreateTime = (info: FieldReader): number | undefined => info.value('CreateTime', toUnixMs)
