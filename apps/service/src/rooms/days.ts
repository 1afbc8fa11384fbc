import type { Stretch } from '#index'

/** A day may be so much longer or shorter than 24 hours, where clocks change. */
const changeMs = 4 * 3_600_000
const dayMs = 24 * 3_600_000

/**
 * Cuts a stretch of time at each midnight of a time zone, also where a clock change makes a day shorter or longer.
 * @param zone of the IANA database, or an offset such as `+08:00`
 * @returns the days by their dates, such as `2026-03-29`; undefined where there are more than `max`
 */
export const daysBetween = (from: number, to: number, zone: string, max: number): readonly Stretch[] | undefined => {
  // Swedish writes a date as ISO 8601 does.
  const format = new Intl.DateTimeFormat('sv', { year: 'numeric', month: '2-digit', day: '2-digit', timeZone: zone })
  const dateOf = (time: number): string => format.format(time)
  const days: Stretch[] = []
  for (let begin = from; begin < to;) {
    if (days.length === max) return undefined
    const key = dateOf(begin)
    const end = endOfDay(begin, (time) => dateOf(time) === key)
    days.push({ key, from: begin, to: Math.min(end, to) })
    begin = end
  }
  return days
}

/** The first millisecond that is of another day. */
const endOfDay = (begin: number, isSameDay: (time: number) => boolean): number => {
  // Most days begin at midnight and have 24 hours.
  if (isSameDay(begin + dayMs - 1) && !isSameDay(begin + dayMs)) return begin + dayMs
  let [low, high] = [begin, begin + dayMs + changeMs]
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2)
    if (isSameDay(middle)) low = middle
    else high = middle
  }
  return high
}
