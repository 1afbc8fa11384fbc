import type { Zone } from './preferences.js'

const dayMs = 86_400_000
const offsetAt = (time: number): number => new Date(time).getTimezoneOffset() * 60_000

/** Whether there is such a day: `Date` takes 30 February for 2 March. */
const isDay = (day: string): boolean => {
  const time = new Date(`${day}T00:00Z`)
  return !Number.isNaN(time.getTime()) && time.toISOString().startsWith(day)
}

/**
 * @returns the moments as RFC 3339 that a text names: such a time itself, or one without a zone (`2026-03-26 17:29`), which is in the
 * zone shown. When clocks are set back an hour comes twice, so there are two; none, if it is no time, or in an hour that is left out
 */
export const momentsIn = (text: string, zone: Zone): readonly string[] => {
  const iso = text.trim().replace(' ', 'T')
  // `Date` takes much else for a time, also a mere 5.
  const [day] = /^\d{4}-\d\d-\d\d/.exec(iso) ?? []
  if (!day || !isDay(day)) {
    return []
  }
  const isWholeDay = iso === day
  const hasZone = /(Z|[+-]\d\d:?\d\d)$/i.test(iso.slice(day.length))
  if (isWholeDay || hasZone || zone === 'utc') {
    const time = new Date(`${iso}${isWholeDay ? 'T00:00' : ''}${zone === 'utc' && !hasZone ? 'Z' : ''}`)
    return Number.isNaN(time.getTime()) ? [] : [time.toISOString()]
  }
  const clock = Date.parse(`${iso}Z`)
  const offsets = Number.isNaN(clock) ? [] : [...new Set([offsetAt(clock - dayMs), offsetAt(clock + dayMs)])]
  const times = offsets.map((offset) => clock + offset).filter((time) => time - offsetAt(time) === clock)
  return times.toSorted((a, b) => a - b).map((time) => new Date(time).toISOString())
}

/** @returns the one moment that a text names; see `momentsIn` */
export const momentIn = (text: string, zone: Zone): string | undefined => {
  const [moment, ...others] = momentsIn(text, zone)
  return others.length > 0 ? undefined : moment
}

/** @returns a text without a zone with that of a moment that it may mean: `2026-10-25 02:30+01:00` */
export const withOffset = (text: string, moment: string): string => {
  const minutes = -new Date(moment).getTimezoneOffset()
  const [hours, rest] = [Math.trunc(Math.abs(minutes) / 60), Math.abs(minutes) % 60]
  return `${text.trim()}${minutes < 0 ? '-' : '+'}${String(hours).padStart(2, '0')}:${String(rest).padStart(2, '0')}`
}

/** @returns the moment as `datetime-local` fields have it, in the zone shown, to the millisecond */
export const textOf = (at: string, zone: Zone): string => {
  const time = new Date(at)
  const shifted = zone === 'utc' ? time : new Date(time.getTime() - time.getTimezoneOffset() * 60_000)
  return shifted.toISOString().slice(0, -1)
}
