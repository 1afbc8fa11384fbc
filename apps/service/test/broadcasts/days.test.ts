import { expect, it } from 'vitest'
import { splitByCalendar } from '../../src/broadcasts/days.js'

it.each([
  ['JST', 'day', '2026-03-01T00:00Z', ['2026-03-01 03-01T15:00', '2026-03-02 03-02T15:00']],
  ['SystemV/EST5', 'day', '2026-03-01T12:00Z', ['2026-03-01 03-02T05:00', '2026-03-02 03-03T05:00']],
  ['cat', 'week', '2026-03-01T00:00Z', ['2026-02-23 03-01T22:00', '2026-03-02 03-08T22:00']],
  ['+0530', 'month', '2026-01-31T00:00Z', ['2026-01-01 01-31T18:30', '2026-02-01 02-28T18:30']],
  // Midnight repeats, is skipped, and a whole day is skipped.
  ['America/Havana', 'day', '2025-11-01T12:00Z', ['2025-11-01 11-02T04:00', '2025-11-02 11-03T05:00']],
  ['America/Havana', 'day', '2026-03-07T12:00Z', ['2026-03-07 03-08T05:00', '2026-03-08 03-09T04:00']],
  ['Pacific/Apia', 'day', '2011-12-29T12:00Z', ['2011-12-29 12-30T10:00', '2011-12-31 12-31T10:00']],
])('finds where periods end in %s by %s from %s', (zone, unit, from, expected) => {
  const periods = splitByCalendar(Date.parse(from), Date.parse(from) + 90 * 86_400_000, unit, zone, 100)!

  expect(periods.slice(0, 2).map(({ key, to }) => `${key} ${new Date(to).toISOString().slice(5, 16)}`)).toEqual(expected)
})
