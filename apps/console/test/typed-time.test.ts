import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { parseTypedDays, parseTypedTime } from '../src/preferences/typed-time.js'

const now = new Date('2026-12-26T20:00:00Z')

// In Jakarta, it is already December 27.
beforeEach(() => void vi.stubEnv('TZ', 'Asia/Jakarta'))
afterEach(() => void vi.unstubAllEnvs())

it.each([
  ['25 Dec 2026, 14:05:00', '2026-12-25T07:05:00.000Z'],
  ['25 Dec 2026, 14:05:00.123 UTC', '2026-12-25T14:05:00.123Z'],
  ['5 Sept 2026, 04:05:00', '2026-09-04T21:05:00.000Z'],
  ['25 Dec, 14:05', '2026-12-25T07:05:00.000Z'],
  ['30 Dec, 14:05', '2025-12-30T07:05:00.000Z'],
  ['Friday, 25 December 2026', '2026-12-24T17:00:00.000Z'],
  ['2026年12月25日 14:05:00 UTC', '2026-12-25T14:05:00.000Z'],
  ['12月25日, 14:05', '2026-12-25T07:05:00.000Z'],
  ['2026年12月25日星期五', '2026-12-24T17:00:00.000Z'],
  ['2026-12-25\u00A014:05:00.000\u00A0+5:30', '2026-12-25T08:35:00.000Z'],
  ['2026-12-25\u00A014:05:00.000\u00A0−8', '2026-12-25T22:05:00.000Z'],
  ['2026-12-25T14:05:00+08:00', '2026-12-25T06:05:00.000Z'],
  ['2026-12-25T14:05:00.000Z', '2026-12-25T14:05:00.000Z'],
  ['2026-12-25', '2026-12-24T17:00:00.000Z'],
  ['2:05', '2026-12-26T19:05:00.000Z'],
  ['14:05 UTC', '2026-12-26T14:05:00.000Z'],
  ['Yesterday 14:05', '2026-12-26T07:05:00.000Z'],
  ['昨天 14：05', '2026-12-26T07:05:00.000Z'],
  ['3 min ago', '2026-12-26T19:57:00.000Z'],
  ['2 hr ago', '2026-12-26T18:00:00.000Z'],
  ['2小时前', '2026-12-26T18:00:00.000Z'],
  ['just now', '2026-12-26T20:00:00.000Z'],
])('parses the typed time "%s" as %s', (text, instant) => {
  expect(parseTypedTime(text, 'local', now)).toBe(instant)
})

it.each(['', ' ', '5', '30 Feb 2026, 10:00', '25 Foo 2026', '25:00', 'soon 14:05'])('rejects "%s" as a time', (text) => {
  expect(parseTypedTime(text, 'local', now)).toBeUndefined()
})

it.each([
  ['25 Dec 2026', '2026-12-25', '2026-12-25'],
  ['25 Dec', '2026-12-25', '2026-12-25'],
  ['25 Dec 2026, 20:05:00 UTC', '2026-12-26', '2026-12-26'],
  ['2026年12月25日星期五', '2026-12-25', '2026-12-25'],
  ['yesterday', '2026-12-26', '2026-12-26'],
  ['Week of 28 Sept 2026', '2026-09-28', '2026-10-04'],
  ['2026年9月28日起的一周', '2026-09-28', '2026-10-04'],
  ['February 2024', '2024-02-01', '2024-02-29'],
  ['2026年12月', '2026-12-01', '2026-12-31'],
  ['1 Feb 2025 – 28 Feb 2025', '2025-02-01', '2025-02-28'],
])('parses "%s" as the date range from %s to %s', (text, first, last) => {
  expect(parseTypedDays(text, 'local', now)).toEqual({ first, last })
})

it.each(['', '30 Feb 2026', 'Foo 2026', 'Week of nothing', '1 Feb 2025 –'])('rejects "%s" as a date range', (text) => {
  expect(parseTypedDays(text, 'local', now)).toBeUndefined()
})
