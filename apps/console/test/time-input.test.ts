import { expect, it, vi } from 'vitest'
import { parseTimeCandidates, appendUtcOffset } from '../src/preferences/time-input.js'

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
  const withOffsets = parseTimeCandidates(text, 'local').map((instant) => appendUtcOffset(text, instant))
  expect(withOffsets).toEqual(['2026-10-25 02:30+02:00', '2026-10-25 02:30+01:00'])
  expect(withOffsets.map((time) => parseTimeCandidates(time, 'local'))).toEqual(
    parseTimeCandidates(text, 'local').map((instant) => [instant]),
  )
  vi.unstubAllEnvs()
})

it('returns exactly one instant for a time in UTC', () => {
  expect(parseTimeCandidates('2026-10-25 02:30', 'utc')).toEqual(['2026-10-25T02:30:00.000Z'])
})
