import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { describeClockLead, VendorClock } from '../src/index.js'

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date', 'performance'], now: Date.UTC(2026, 2, 1, 10, 0, 0, 250) }))
afterEach(() => void vi.useRealTimers())

const toWholeSecond = (time: number): number => Math.floor(time / 1000) * 1000

const sources = {
  Date: (clock: VendorClock, time: number) => clock.noteResponse(toWholeSecond(time), performance.now()),
  RequestTime: (clock: VendorClock, time: number) => clock.noteCallback(toWholeSecond(time)),
}

describe.each(Object.entries(sources))("the estimate of the vendor's clock from %s", (_, note) => {
  const hear = (clock: VendorClock, offsetMs: number, count = 1): VendorClock => {
    for (let index = 0; index < count; index += 1) {
      vi.advanceTimersByTime(1_370)
      note(clock, Date.now() + offsetMs)
    }
    return clock
  }
  const expectOffset = (clock: VendorClock, offsetMs: number): void => {
    expect(clock.getOffset().earliestMs).toBeLessThanOrEqual(offsetMs)
    expect(clock.getOffset().earliestMs).toBeGreaterThanOrEqual(offsetMs - 1_001)
  }

  it('assumes that the clocks agree until a time rules that out', () => {
    expect(new VendorClock().getOffset()).toEqual({ earliestMs: 0, latestMs: 0 })
    expect(hear(new VendorClock(), 0, 100).getOffset()).toEqual({ earliestMs: 0, latestMs: 0 })
  })

  it.each([-50_000, -4_000, 4_000, 50_000])('finds an offset of %i ms from the first time on', (offsetMs) => {
    expectOffset(hear(new VendorClock(), offsetMs), offsetMs)
    expectOffset(hear(new VendorClock(), offsetMs, 100), offsetMs)
  })

  it.each([-40_000, -8_000, 8_000, 40_000].flatMap((errorMs) => [1, 10].map((count) => [errorMs, count])))(
    'ignores a single time that is off by %i ms, after %i right ones',
    (errorMs, count) => {
      expectOffset(hear(hear(new VendorClock(), 10_000, count), 10_000 + errorMs), 10_000)
    },
  )

  it.each([-30_000, 30_000])("follows the vendor's clock when it jumps by %i ms", (jumpMs) => {
    expectOffset(hear(hear(new VendorClock(), 10_000, 10), 10_000 + jumpMs, 2), 10_000 + jumpMs)
  })

  it('follows a correction of the system clock at once', () => {
    const clock = hear(new VendorClock(), 20_000, 10)
    expect(clock.getSystemLeadMs()).toBeLessThan(-19_000)
    vi.setSystemTime(Date.now() + 20_000)
    expect([clock.getOffset().earliestMs, clock.getSystemLeadMs()]).toEqual([0, 0])
  })

  it('starts over when the machine wakes up', () => {
    const clock = hear(new VendorClock(), 20_000, 10)
    vi.setSystemTime(Date.now() + 3_600_000)
    expect(clock.getOffset()).toEqual({ earliestMs: 0, latestMs: 0 })
    expectOffset(hear(clock, 20_000), 20_000)
  })

  it.each([-600_000, 600_000])('drops a first time that is off by %i ms once a second one disagrees', (errorMs) => {
    const clock = hear(new VendorClock(), errorMs)
    expect(clock.getSystemLeadMs()).toBe(0)
    expectOffset(hear(clock, 10_000), 10_000)
  })
})

it('prefers responses to callbacks, which may be delayed', () => {
  const clock = new VendorClock()
  sources.Date(clock, Date.now())
  for (const delayMs of [9_000, 8_000, 7_000]) {
    sources.RequestTime(clock, Date.now() - delayMs)
  }
  expect(clock.getOffset().earliestMs).toBe(0)
})

describe('a Date that differs from the system clock', () => {
  /** Each second brings a response and a callback. */
  const hear = (dateOffsetMs: number, signatureOffsetsMs: number[], clock = new VendorClock()): VendorClock => {
    for (const offsetMs of signatureOffsetsMs) {
      vi.advanceTimersByTime(1_370)
      sources.Date(clock, Date.now() + dateOffsetMs)
      sources.RequestTime(clock, Date.now() + offsetMs)
    }
    return clock
  }
  const expectCorrected = (clock: VendorClock, offsetMs: number): void => {
    expect(Math.abs(clock.getOffset().earliestMs - offsetMs)).toBeLessThanOrEqual(1_001)
    expect(Math.abs(clock.getSystemLeadMs() + offsetMs)).toBeLessThanOrEqual(1_001)
  }

  it.each([-600_000, -20_000, -3_000, 3_000, 20_000, 600_000])('by %i ms is outvoted, also if some callbacks are slow', (errorMs) => {
    const clock = hear(errorMs, [-100, -100, -7_000, -100, -9_000])
    expect([clock.getOffset(), clock.getSystemLeadMs()]).toEqual([{ earliestMs: 0, latestMs: 0 }, 0])
  })

  it.each([
    ['the callbacks agree with it', 20_000, [20_000, 20_000]],
    ['a relay delays the callbacks', -20_000, [-27_000, -27_000]],
    ['only the slow callbacks agree with the system clock', 7_000, [7_000, 0, 0, 0]],
    ['a single callback agrees with the system clock', -20_000, [-20_000, -20_000, 0]],
  ])('counts if %s', (_, offsetMs, signatureOffsetsMs) => {
    expectCorrected(hear(offsetMs, signatureOffsetsMs), offsetMs)
  })

  it.each([-6_000, 6_000])('counts once the callbacks have moved with it by %i ms', (offsetMs) => {
    expectCorrected(hear(offsetMs, [offsetMs, offsetMs], hear(0, [0, 0, 0])), offsetMs)
  })

  it.each([-20_000, 20_000])('counts at once if the system clock jumps by %i ms', (jumpMs) => {
    const clock = hear(0, [0, 0, 0])
    vi.setSystemTime(Date.now() + jumpMs)
    expectCorrected(clock, -jumpMs)
  })

  it.each([-120_000, 120_000])('counts once a callback with the same offset of %i ms is rejected, also among replays', (offsetMs) => {
    const clock = hear(0, [0, 0, 0])
    clock.noteRejectedCallback(toWholeSecond(Date.now() + offsetMs))
    clock.noteRejectedCallback(Date.now() - 900_000)
    expect([clock.isSystemClockConfirmed(), clock.getSystemLeadMs()]).toEqual([false, 0])

    sources.Date(clock, Date.now() + offsetMs)
    sources.Date(clock, Date.now() + offsetMs)
    expectCorrected(clock, offsetMs)
  })

  it.each([-300_000, -20_000, 20_000])('by %i ms stays outvoted, however many callbacks are replayed', (errorMs) => {
    const clock = hear(errorMs, [0])
    for (let second = 0; second < 200; second += 1) {
      clock.noteRejectedCallback(Date.now() - 61_000 - second * 1000)
    }
    expect(clock.getOffset()).toEqual({ earliestMs: 0, latestMs: 0 })
  })

  it('is outvoted again once a callback is accepted after a rejected one', () => {
    const clock = hear(20_000, [0, 0, 0])
    clock.noteRejectedCallback(Date.now() + 120_000)
    expect(hear(20_000, [0], clock).getOffset()).toEqual({ earliestMs: 0, latestMs: 0 })
  })

  it.each([0, 300, -10_000, 10_000])('leaves a true offset of %i ms within the range if it is cached', (offsetMs) => {
    const { earliestMs, latestMs } = hear(offsetMs - 800, Array(30).fill(offsetMs - 20)).getOffset()
    expect(earliestMs).toBeLessThanOrEqual(offsetMs)
    expect(latestMs).toBeGreaterThanOrEqual(offsetMs)
    expect(latestMs - earliestMs).toBeLessThan(1_500)
  })

  it('counts after an hour without a callback', () => {
    const clock = hear(20_000, [0, 0, 0])
    vi.advanceTimersByTime(3_600_000)
    expectCorrected(clock, 20_000)
  })
})

it('allows for a local clock that is ahead of a system clock that was set back', () => {
  expect(new VendorClock(() => Date.now() + 7_000).getOffset()).toEqual({ earliestMs: -7_000, latestMs: -7_000 })
})

it.each([
  [5_000, undefined],
  [-5_000, undefined],
  [5_001, expect.stringMatching(/^is 5 s ahead of .* rejected from 60 s$/)],
  [-12_000, expect.stringMatching(/^is 12 s behind /)],
])('describes a lead of %i ms only if it is over 5 s', (leadMs, description) => {
  expect(describeClockLead(leadMs)).toEqual(description)
})
