import type { TimeBucket } from '#index'

const dayMs = 24 * 3_600_000
/** An upper bound on how much a daylight saving change can lengthen a day. */
const maxClockChangeMs = 4 * 3_600_000

/**
 * Splits a time range at each midnight in a time zone. Days can be shorter or longer than 24 hours because of daylight saving time.
 * @param zone An IANA name, or an offset such as `+08:00`.
 * @returns One period per day, with a date such as `2026-03-29` as its key, or undefined if there are more than `maxDays`.
 */
export const splitIntoDays = (from: number, to: number, zone: string, maxDays: number): readonly TimeBucket[] | undefined => {
  // The Swedish locale formats dates as YYYY-MM-DD.
  const dateFormat = new Intl.DateTimeFormat('sv', { year: 'numeric', month: '2-digit', day: '2-digit', timeZone: zone })
  const days: TimeBucket[] = []
  let start = from
  while (start < to) {
    if (days.length === maxDays) {
      return undefined
    }
    const date = dateFormat.format(start)
    const end = findStartOfNextDay(start, (time) => dateFormat.format(time) === date)
    days.push({ key: date, from: start, to: Math.min(end, to) })
    start = end
  }
  return days
}

const findStartOfNextDay = (start: number, isSameDay: (time: number) => boolean): number => {
  // Fast path: most days last exactly 24 hours, so the binary search below is rarely needed.
  if (isSameDay(start + dayMs - 1) && !isSameDay(start + dayMs)) {
    return start + dayMs
  }
  let low = start
  let high = start + dayMs + maxClockChangeMs
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2)
    if (isSameDay(middle)) {
      low = middle
    } else {
      high = middle
    }
  }
  return high
}
