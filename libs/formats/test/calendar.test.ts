import { expect, it } from 'vitest'
import { findInstants, getStartOfDay, isCalendarDate } from '#formats'

const toIso = (unixMs: number): string => new Date(unixMs).toISOString()

it.each([
  ['2026-03-29', 'JST', '2026-03-28T15:00:00.000Z'],
  ['2026-03-29', '+08:00', '2026-03-28T16:00:00.000Z'],
  // Havana skips the first hour of this day, and repeats that of the next one.
  ['2026-03-08', 'America/Havana', '2026-03-08T05:00:00.000Z'],
  ['2026-11-01', 'America/Havana', '2026-11-01T04:00:00.000Z'],
])('starts %s in %s at %s', (date, zone, start) => {
  expect(toIso(getStartOfDay(date, zone))).toBe(start)
})

it.each([
  ['2026-03-29T02:30', []],
  ['2026-03-29T03:30', ['2026-03-29T01:30:00.000Z']],
  ['2026-10-25T02:30', ['2026-10-25T00:30:00.000Z', '2026-10-25T01:30:00.000Z']],
])('finds the instants of %s in Berlin', (dateTime, instants) => {
  expect(findInstants(Date.parse(`${dateTime}Z`), 'Europe/Berlin').map(toIso)).toEqual(instants)
})

it('accepts only dates that exist, with dashes', () => {
  const dates = ['2028-02-29', '2026-02-29', '2026-04-31', '2026-13-01', '20260301', '2026-03-01T10:00']
  expect(dates.filter(isCalendarDate)).toEqual(['2028-02-29'])
})
