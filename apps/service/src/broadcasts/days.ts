import { getStartOfDay, getUtcOffsetMs } from '#formats'
import type { TimeBucket } from '#index'

const unitLengths = { day: { days: 1 }, week: { weeks: 1 }, month: { months: 1 } } as const
type CalendarUnit = keyof typeof unitLengths

const findFirstDay: Readonly<Record<CalendarUnit, (date: Temporal.PlainDate) => Temporal.PlainDate>> = {
  day: (date) => date,
  week: (date) => date.subtract({ days: date.dayOfWeek - 1 }),
  month: (date) => date.with({ day: 1 }),
}

/**
 * Splits a time range where each day, Monday, or month begins in a time zone. Days can be shorter or longer than 24 hours because of
 * daylight saving time.
 * @param zone An IANA name, or an offset such as `+08:00`.
 * @returns The periods, each with its first day, such as `2026-03-29`, as its key. Undefined if there are more than `maxCount`.
 */
export const splitByCalendar = (
  from: number,
  to: number,
  unit: CalendarUnit,
  zone: string,
  maxCount: number,
): readonly TimeBucket[] | undefined => {
  // `Temporal` rejects some zone names that the API accepts, such as JST and SystemV/EST5, so it gets only local dates.
  const wallClock = Temporal.Instant.fromEpochMilliseconds(from + getUtcOffsetMs(from, zone)).toZonedDateTimeISO('UTC')
  const periods: TimeBucket[] = []
  let firstDay = findFirstDay[unit](wallClock.toPlainDate())
  let start = from
  while (start < to) {
    const nextFirstDay = firstDay.add(unitLengths[unit])
    const end = getStartOfDay(nextFirstDay.toString(), zone)
    // A zone can skip a whole day, as Samoa did in 2011.
    if (end > start) {
      periods.push({ key: firstDay.toString(), from: start, to: Math.min(end, to) })
      start = end
    }
    if (periods.length > maxCount) {
      return undefined
    }
    firstDay = nextFirstDay
  }
  return periods
}
