import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { createClock } from '../../src/index.js'

const frozenSteadyClock = () => 0

it('does not go backward when the wall clock is set back', () => {
  const wallTimes = [1_000, 2_000, 500, 1_999, 2_001]
  const clock = createClock(() => wallTimes.shift()!, frozenSteadyClock)
  expect([clock.now(), clock.now(), clock.now(), clock.now(), clock.now()]).toEqual([1_000, 2_000, 2_000, 2_000, 2_001])
})

it('runs at half speed after the wall clock is set back, until the wall clock catches up', () => {
  let [wall, steady] = [10_000_000, 0]
  const clock = createClock(
    () => wall,
    () => steady,
  )
  const advanceBy = (ms: number) => ((steady += ms), (wall += ms), clock.now())
  expect(clock.now()).toBe(10_000_000)
  wall -= 3_600_000
  expect([advanceBy(1_000), advanceBy(1_000)]).toEqual([10_000_500, 10_001_000])
  expect(advanceBy(7_200_000)).toBe(wall)
  expect(advanceBy(1_000)).toBe(wall)
})

it('never goes backward or falls behind the wall clock, for any sequence of wall clock changes', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.record({ jump: fc.integer({ min: -10_000_000, max: 10_000_000 }), passed: fc.nat(5_000) }), { maxLength: 50 }),
      (steps) => {
        let [wall, steady] = [1_700_000_000_000, 0]
        const clock = createClock(
          () => wall,
          () => steady,
        )
        let before = clock.now()
        for (const { jump, passed } of steps) {
          wall += jump + passed
          steady += passed
          const now = clock.now()
          expect(now).toBeGreaterThanOrEqual(Math.max(before, wall))
          before = now
        }
      },
    ),
  )
})

it('formats the monotonic time as an RFC 3339 timestamp with milliseconds', () => {
  const wallTimes = [Date.UTC(2026, 2, 26, 17, 29, 16), 0]
  const clock = createClock(() => wallTimes.shift()!, frozenSteadyClock)
  expect([clock.timestamp(), clock.timestamp()]).toEqual(['2026-03-26T17:29:16.000Z', '2026-03-26T17:29:16.000Z'])
})

it('uses the system clock by default', () => {
  const before = Date.now()
  const now = createClock().now()
  expect(now >= before && now <= Date.now()).toBe(true)
})
