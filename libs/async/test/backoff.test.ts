import { expect, it } from 'vitest'
import { Backoff, backoffDelay } from '../src/index.js'

it('doubles the delay with each failure, up to the maximum', () => {
  const delays = [0, 1, 2, 3, 4, 5, 10_000].map((failures) => backoffDelay(failures, { initialMs: 100, maxMs: 500 }))
  expect(delays).toEqual([0, 100, 200, 400, 500, 500, 500])
})

it('returns a finite delay when there is no maximum', () => {
  expect(backoffDelay(10_000, { initialMs: 100 })).toBeLessThan(Infinity)
})

it('starts again from the initial delay after a reset', () => {
  const backoff = new Backoff({ initialMs: 20, maxMs: 50 })
  expect([backoff.next(), backoff.next(), backoff.next()]).toEqual([20, 40, 50])
  backoff.reset()
  expect(backoff.next()).toBe(20)
})
