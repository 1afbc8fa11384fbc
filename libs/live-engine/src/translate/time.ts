import { isCalendarDate } from '#formats'
import type { TimeSource } from '#room'
import type { FieldReader } from './field-reader.js'

/** The latest supported time. Later times are clamped to it, because timestamps with a five-digit year do not sort correctly as strings. */
const maxTimeMs = Date.parse('9999-12-31T23:59:59.999Z')

/**
 * The unit of a Unix time is inferred from its magnitude. Values below 1e11 are seconds, which covers dates up to the year 5138. Larger
 * values are milliseconds, which covers dates from March 1973. Microseconds and nanoseconds follow the same pattern.
 */
const units = [
  { below: 1e11, inMs: 1_000 },
  { below: 1e14, inMs: 1 },
  { below: 1e17, inMs: 1e-3 },
  { below: 1e20, inMs: 1e-6 },
]

/** The smallest number with a fractional part that is accepted as a timestamp. In Unix seconds, it is a date in 1978. */
const minFractionalTime = 2 ** 28

/**
 * Converts any unambiguous timestamp to Unix milliseconds, truncating finer precision. It accepts:
 * - a Unix time in seconds, milliseconds, microseconds, or nanoseconds, as a number or a string, with an optional fraction or exponent
 * - RFC 3339 and close variants, assuming UTC if there is no offset
 * - the date formats of email, HTTP, and access logs
 *
 * Returns undefined for anything else, including zero and negative values.
 */
export const toUnixMs = (value: unknown): number | undefined => {
  if (typeof value === 'number') {
    return parseUnixTime(value)
  }
  if (typeof value !== 'string') {
    return undefined
  }
  const text = value.trim()
  return /^\d+(\.\d*)?(e\+?\d\d?)?$/i.test(text) ? parseUnixTime(Number(text)) : parseDateString(text)
}

const parseUnixTime = (time: number): number | undefined => {
  if (!(time > 0) || (time < minFractionalTime && !Number.isInteger(time))) {
    return undefined
  }
  const unit = units.find(({ below }) => time < below)
  // Round to microseconds before truncating. In floating point, the fraction of 1772362800.31 is slightly less than 310 ms.
  return unit ? Math.min(maxTimeMs, Math.floor(Math.round(time * unit.inMs * 1_000) / 1_000)) : maxTimeMs
}

const isoPattern = /^(\d{4})[-/](\d\d)[-/](\d\d)(?:T| +)(\d\d:\d\d)(:\d\d)?(?:[.,](\d+))? ?(Z|UTC|GMT|[+-]\d\d(?::?\d\d)?)?$/i
/** Matches `Sun, 01 Mar 2026 11:00:00 GMT` and `01/Mar/2026:11:00:00 +0000`. */
const namedMonthPattern = /^(?:[a-z]{3}, )?(\d\d?)[ /-]([a-z]{3})[ /-](\d{4})[ :](\d\d:\d\d:\d\d) (Z|UTC|GMT|[+-]\d{4})$/i

const parseDateString = (text: string): number | undefined => {
  const [, year, month, day, minutes, seconds = ':00', fraction = '0', offset = 'Z'] = isoPattern.exec(text) ?? []
  const time = year
    ? isCalendarDate(`${year}-${month}-${day}`) &&
      Date.parse(`${year}-${month}-${day}T${minutes}${seconds}.${fraction.padEnd(3, '0').slice(0, 3)}${normalizeOffset(offset)}`)
    : Date.parse(namedMonthPattern.exec(text)?.slice(1).join(' ') ?? '')
  return time && time > 0 ? Math.min(maxTimeMs, time) : undefined
}

/** Checks for a date and time without an offset, which `toUnixMs` reads as UTC although it may be local time. */
export const lacksUtcOffset = (value: unknown): boolean => {
  const match = typeof value === 'string' ? isoPattern.exec(value.trim()) : null
  return match !== null && match.at(-1) === undefined
}

/** Converts an offset to RFC 3339 form: `+08` and `+0800` become `+08:00`. */
const normalizeOffset = (offset: string): string =>
  /^[+-]/.test(offset) ? `${offset.slice(0, 3)}:${offset.slice(3).replace(':', '') || '00'}` : 'Z'

export const toRfc3339 = (unixMs: number): string => new Date(unixMs).toISOString()

const maxUtcOffsetMs = 14 * 3_600_000

export interface OccurrenceTime {
  readonly occurredAt: string
  readonly timeSource: TimeSource
  /** The time that the vendor reported. It is set only if that time was rejected as implausible. */
  readonly claimedAt?: string
}

export interface OccurrenceTimeContext {
  readonly isCreate: boolean
  /** The current time. Like `receivedAt`, it is an RFC 3339 UTC timestamp with milliseconds. */
  readonly now: string
  /** When the callback was received, or undefined if that is unknown. */
  readonly receivedAt: string | undefined
  /** The vendor's time minus ours at `receivedAt`, in milliseconds. */
  readonly clockOffsetMs?: number | undefined
  /** True if `receivedAt` was given without an offset. */
  readonly mayBeLocalTime?: boolean | undefined
  readonly isPlausible: (claimed: string, receivedAt: string) => boolean
}

/**
 * Determines when an event occurred. The first choice is EventTime, which may be at the top level, inside RoomInfo, or missing (see
 * https://trtc.io/document/64422, https://cloud.tencent.com/document/product/647/110679). The room creation callback falls back to
 * CreateTime. If the time is missing or implausible, the receipt time is used, so that a wrong timestamp cannot cause the event to be
 * dropped or misordered.
 * @returns undefined if none of these times is usable
 */
export const readOccurrenceTime = (
  body: FieldReader,
  info: FieldReader,
  { isCreate, now, receivedAt, clockOffsetMs = 0, mayBeLocalTime, isPlausible }: OccurrenceTimeContext,
): OccurrenceTime | undefined => {
  // Read `EventTime` from both `RoomInfo` and the top level, so that an unreadable value in either place is listed in `ignored`.
  const nestedEventTime = info.value('EventTime', toUnixMs)
  const eventTime = body.value('EventTime', toUnixMs) ?? nestedEventTime
  const createTime = isCreate ? readCreateTime(info) : undefined
  const claimedMs = eventTime ?? createTime
  const claimedAt = claimedMs === undefined ? undefined : toRfc3339(claimedMs)
  const latestReceipt =
    mayBeLocalTime && receivedAt ? toRfc3339(Math.min(Date.parse(receivedAt) + maxUtcOffsetMs, Date.parse(now))) : (receivedAt ?? now)
  if (claimedAt !== undefined && isPlausible(claimedAt, latestReceipt)) {
    return { occurredAt: claimedAt, timeSource: eventTime === undefined ? 'createTime' : 'eventTime' }
  }
  return receivedAt === undefined
    ? undefined
    : {
        occurredAt: toRfc3339(Date.parse(receivedAt) + clockOffsetMs),
        timeSource: 'received',
        ...(claimedAt !== undefined && { claimedAt }),
      }
}

/** Reads CreateTime as Unix milliseconds. The vendor documents it in seconds, so it has only one-second precision. */
export const readCreateTime = (info: FieldReader): number | undefined => info.value('CreateTime', toUnixMs)
