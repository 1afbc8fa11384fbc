import { describe, expect, it } from 'vitest'
import { checkCoverage, graceMs } from './coverage.js'
import { Model } from './model.js'

const vendorClockOffsetMs = 45_000

const delayed = (type: string, delayMs = 5_000, changedAt = 0) => ({
  type,
  time: changedAt + vendorClockOffsetMs,
  sentAt: [changedAt + delayMs],
  status: 'recorded',
})
const bothOverdue = [delayed('RoomDestroyed'), delayed('RoomCreated')]

const check = (callbacks, { from = 0, to = 5_000 } = {}) => {
  const gap = { cause: 'not-arriving', from: new Date(from).toISOString(), to: new Date(to).toISOString() }
  checkCoverage([gap], new Model(callbacks, () => to, true, vendorClockOffsetMs), Infinity)
}

describe("the model's check of a gap without a lost callback", () => {
  it('allows the gap while two callbacks are overdue', () => {
    expect(() => check(bothOverdue)).not.toThrow()
  })

  it.each([
    ['one of two callbacks is within the grace period', [delayed('RoomDestroyed'), delayed('RoomCreated', graceMs)], {}],
    ['one of two overdue callbacks is an update', [delayed('RoomDestroyed'), delayed('RoomUpdated')], {}],
    ['the callbacks are overdue at different times', [delayed('RoomDestroyed'), delayed('RoomCreated', 5_000, 4_000)], { to: 9_000 }],
    ['it begins before the last callback', [delayed('RoomUpdated', 0), ...bothOverdue], { from: -10_000 }],
    ['it ends before the callbacks are due', bothOverdue, { to: 1_000 }],
    ['it begins after their arrival', bothOverdue, { from: 5_500, to: 6_000 }],
    ['it outlasts their arrival', bothOverdue, { to: 60_000 }],
  ])('rejects the gap if %s', (_name, callbacks, period) => {
    expect(() => check(callbacks, period)).toThrow('No outage explains')
  })
})
