import { describe, expect, it } from 'vitest'
import { parseApiTime } from '#formats'
import { parseDate } from '../../src/common/dto/parse-time.js'

describe('parseApiTime', () => {
  it.each([
    '2026-12-01T00:00:00Z',
    '2026-12-01t00:00z',
    '2026-12-01 00:00:00+00:00',
    '2026-12-01 00:00:00.000999+00:00',
    '2026-12-01T08:00:00+0800',
    '2026-12-01 08:00:00+08',
    '2026-11-30 19:00:00 -0500',
    '2026-12-01 05:30:00 05:30',
    '2026-12-01 05:30:00  0530',
    '1796083200000',
  ])('parses %j', (text) => {
    expect(parseApiTime(text)).toBe('2026-12-01T00:00:00.000Z')
  })

  it.each([
    '2026-12-01',
    '2026-12-01 08:00',
    '2026-12-01 08:00:00',
    '2026-02-30 00:00:00Z',
    '2026-12-01T00:00:00+2500',
    '0000-01-01T00:00:00+01:00',
    '99999999999',
    '1796083200000000',
    '9'.repeat(400),
    '-1796083200000',
    '1.796e12',
    '',
  ])('rejects %j', (text) => {
    expect(parseApiTime(text)).toBeNull()
  })

  it('accepts the smallest allowed Unix timestamp in milliseconds', () => {
    expect(parseApiTime('100000000000')).toBe('1973-03-03T09:46:40.000Z')
  })
})

describe('parseDate', () => {
  it.each([
    ['2026-12-01', 'UTC', '2026-12-01T00:00:00.000Z'],
    ['2026-12-01', '-03:30', '2026-12-01T03:30:00.000Z'],
    ['2026-12-01', 'Pacific/Kiritimati', '2026-11-30T10:00:00.000Z'],
    ['2026-03-29', 'Europe/Berlin', '2026-03-28T23:00:00.000Z'],
    ['2026-03-30', 'Europe/Berlin', '2026-03-29T22:00:00.000Z'],
    // On the next three dates, the clocks skip midnight, repeat midnight, and go back to the previous day at midnight, respectively.
    ['2024-03-10', 'America/Havana', '2024-03-10T05:00:00.000Z'],
    ['2024-11-03', 'America/Havana', '2024-11-03T04:00:00.000Z'],
    ['2024-04-07', 'America/Santiago', '2024-04-07T04:00:00.000Z'],
    ['2026-02-30', 'UTC', null],
    ['0000-01-01', '+08:00', null],
  ])('finds the start of %s in %s', (date, zone, expected) => {
    expect(parseDate(date, zone)).toBe(expected)
  })
})
