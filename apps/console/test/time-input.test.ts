import { expect, it, vi } from 'vitest'
import { parseTimeCandidates, appendUtcOffset, formatForDateTimeInput } from '../src/preferences/time-input.js'
import { formatZoneSuffix } from '../src/preferences/time-zone.js'
import { parseTypedTime } from '../src/preferences/typed-time.js'

it.each([
  ['2026-03-26 17:29', ['2026-03-26T16:29:00.000Z']],
  ['2026-03-26T17:29:16.5+08:00', ['2026-03-26T09:29:16.500Z']],
  ['2026-03-26', ['2026-03-25T23:00:00.000Z']],
  // Clocks go back from 3:00 to 2:00 on October 25, and forward from 2:00 to 3:00 on March 29.
  ['2026-10-25 02:30', ['2026-10-25T00:30:00.000Z', '2026-10-25T01:30:00.000Z']],
  ['2026-10-25 03:00', ['2026-10-25T02:00:00.000Z']],
  ['2026-03-29 02:30', []],
  ['2026-02-30 12:00', []],
  ['2026-02-30T12:00Z', []],
  ['2026-13-01', []],
  ['2026-03-26 25:00', []],
  ['5', []],
])('parses %s in the Berlin time zone as %j', (text, instants) => {
  vi.stubEnv('TZ', 'Europe/Berlin')
  expect(parseTimeCandidates(text, 'local')).toEqual(instants)
  vi.unstubAllEnvs()
})

it('distinguishes the two occurrences of a repeated hour by their UTC offsets', () => {
  vi.stubEnv('TZ', 'Europe/Berlin')
  const text = '2026-10-25 02:30'
  const withOffsets = parseTimeCandidates(text, 'local').map((instant) => appendUtcOffset(text, instant, 'local'))
  expect(withOffsets).toEqual(['2026-10-25 02:30+02:00', '2026-10-25 02:30+01:00'])
  expect(withOffsets.map((time) => parseTimeCandidates(time, 'local'))).toEqual(
    parseTimeCandidates(text, 'local').map((instant) => [instant]),
  )
  vi.unstubAllEnvs()
})

it('returns exactly one instant for a time in UTC', () => {
  expect(parseTimeCandidates('2026-10-25 02:30', 'utc')).toEqual(['2026-10-25T02:30:00.000Z'])
})

it.each([
  ['2026-11-01', 'Asia/Jakarta', ['2026-10-31T17:00:00.000Z']],
  ['2026-11-01 09:00', 'Asia/Kathmandu', ['2026-11-01T03:15:00.000Z']],
  ['2026-11-01 01:30', 'America/New_York', ['2026-11-01T05:30:00.000Z', '2026-11-01T06:30:00.000Z']],
  ['2026-03-08 02:30', 'America/New_York', []],
  // Midnight is skipped in Santiago on September 6, and occurs twice in Havana on November 1.
  ['2026-09-06', 'America/Santiago', ['2026-09-06T04:00:00.000Z']],
  ['2026-11-01', 'America/Havana', ['2026-11-01T04:00:00.000Z']],
])('parses %s in the selected zone %s as %j', (text, zone, instants) => {
  expect(parseTimeCandidates(text, zone)).toEqual(instants)
})

it.each([
  ['Asia/Jakarta', '03:00 UTC+7'],
  ['Asia/Kathmandu', '01:45 UTC+5:45'],
  ['America/St_Johns', '16:30 UTC-3:30'],
  ['Pacific/Kiritimati', '10:00 UTC+14'],
  ['Europe/London', '20:00 UTC'],
])('displays a time in %s as %s, and parses that text in any other zone', (zone, text) => {
  const at = '2026-11-30T20:00:00.000Z'
  expect(formatForDateTimeInput(at, zone).slice(11, 16) + formatZoneSuffix(at, zone)).toBe(text)
  expect(parseTypedTime(text, 'Europe/Berlin', new Date(at))).toBe(at)
})
