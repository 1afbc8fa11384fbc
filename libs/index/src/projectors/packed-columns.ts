import type { SQLOutputValue } from 'node:sqlite'

// Short forms of times and IDs, for columns of type ANY. They keep the sort order, and any other string is stored as it is.

/** A packed time of these years fits in six bytes. Later years stay strings, which SQLite sorts after all numbers. */
const timePattern = /^[0-6]\d{3}-(?:0\d|1[0-2])-(?:[0-2]\d|3[01])T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d\.\d{3}Z$/
const uuidPattern = /^[\da-f]{8}-[\da-f]{4}-[\da-f]{4}-[\da-f]{4}-[\da-f]{12}$/
const dayMs = 86_400_000

/** The packed form of the empty string, which stands for an unknown time and sorts first. */
export const unknownTime = -1

export const isPackableTime = (text: string): boolean => text.length === 24 && timePattern.test(text)
export const isUuid = (text: string): boolean => text.length === 36 && uuidPattern.test(text)

const readTwoDigits = (text: string, index: number): number => (text.charCodeAt(index) - 48) * 10 + text.charCodeAt(index + 1) - 48

/** Counts milliseconds as if a year had 13 months of 32 days. Unlike Unix time, this needs no `Date`, which is slow to format. */
export const timeToNumber = (time: string): number => {
  const year = readTwoDigits(time, 0) * 100 + readTwoDigits(time, 2)
  const days = (year * 13 + readTwoDigits(time, 5)) * 32 + readTwoDigits(time, 8)
  const seconds = (readTwoDigits(time, 11) * 60 + readTwoDigits(time, 14)) * 60 + readTwoDigits(time, 17)
  return days * dayMs + seconds * 1000 + readTwoDigits(time, 20) * 10 + Number(time[22])
}

const divide = (value: number, divisor: number): number => (value / divisor) | 0
const digit = (value: number, place: number): number => 48 + (divide(value, place) % 10)
const [dash, colon, dot, letterT, letterZ] = [45, 58, 46, 84, 90]

export const numberToTime = (packed: number): string => {
  const days = divide(packed, dayMs)
  const ms = (packed - days * dayMs) | 0
  const year = divide(days, 13 * 32)
  const month = divide(days, 32) % 13
  const day = days % 32
  const hour = divide(ms, 3_600_000)
  const minute = divide(ms, 60_000) % 60
  const second = divide(ms, 1000) % 60
  // prettier-ignore
  return String.fromCharCode(
    digit(year, 1000), digit(year, 100), digit(year, 10), digit(year, 1), dash,
    digit(month, 10), digit(month, 1), dash, digit(day, 10), digit(day, 1), letterT,
    digit(hour, 10), digit(hour, 1), colon, digit(minute, 10), digit(minute, 1), colon, digit(second, 10), digit(second, 1), dot,
    digit(ms, 100), digit(ms, 10), digit(ms, 1), letterZ,
  )
}

/** Packs an RFC 3339 UTC timestamp with milliseconds. The result is a `bigint`, because a `number` would be stored as an 8-byte float. */
export const packTime = <Time extends string | null | undefined>(time: Time): bigint | Time => {
  if (time === '') {
    return BigInt(unknownTime)
  }
  return typeof time === 'string' && isPackableTime(time) ? BigInt(timeToNumber(time)) : time
}

/** Most event IDs are UUIDs, which take less than half the space as bytes. */
export const packId = (id: string): Buffer | string => (isUuid(id) ? Buffer.from(id.replaceAll('-', ''), 'hex') : id)

export const formatUuid = (hex: string): string =>
  `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`

/** Restores the argument of `packTime` or `packId`. */
export const unpackColumn = (value: SQLOutputValue | undefined): string => {
  if (typeof value === 'number') {
    return value === unknownTime ? '' : numberToTime(value)
  }
  return value instanceof Uint8Array ? formatUuid(Buffer.from(value).toString('hex')) : String(value)
}
