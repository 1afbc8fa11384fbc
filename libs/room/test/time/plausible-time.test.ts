import { describe, expect, it } from 'vitest'
import { isPlausibleTime } from '../../src/index.js'

describe('isPlausibleTime', () => {
  const receivedAt = '2026-03-26T17:00:00.000Z'
  it.each([
    [receivedAt, true],
    ['2026-03-26T17:01:00.000Z', true],
    ['2026-03-26T17:01:00.001Z', false],
    ['9999-12-31T23:59:59.999Z', false],
    ['2015-01-01T00:00:00.000Z', true],
    ['2014-12-31T23:59:59.999Z', false],
    ['1970-01-01T00:00:00.001Z', false],
  ])('accepts only times from 2015 until a minute after the receipt at 2026-03-26T17:00Z (%s: %s)', (claimed, expected) => {
    expect(isPlausibleTime(claimed, receivedAt)).toBe(expected)
  })
})
