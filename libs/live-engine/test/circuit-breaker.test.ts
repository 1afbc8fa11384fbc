import { describe, expect, it } from 'vitest'
import { createCircuitBreaker, breakerFailureThreshold } from '../src/client/circuit-breaker.js'

const setUp = () => {
  let now = 0
  const breaker = createCircuitBreaker(() => now)
  const failTimes = (times: number) => Array.from({ length: times }, () => breaker.recordFailure())
  return { breaker, failTimes, advanceClock: (ms: number): void => void (now += ms) }
}

describe('the circuit breaker', () => {
  it('stays closed below the failure threshold, and resets the failure count after a success', () => {
    const { breaker, failTimes } = setUp()
    failTimes(breakerFailureThreshold - 1)
    breaker.recordSuccess()
    failTimes(breakerFailureThreshold - 1)
    expect([breaker.state(), breaker.retryAfterMs(), breaker.claimProbe()]).toEqual(['closed', 0, false])
  })

  it('opens at the failure threshold and allows a single probe request after the backoff delay', () => {
    const { breaker, failTimes, advanceClock } = setUp()
    failTimes(breakerFailureThreshold)
    expect([breaker.state(), breaker.retryAfterMs(), breaker.claimProbe()]).toEqual(['open', 1000, false])
    advanceClock(999)
    expect(breaker.claimProbe()).toBe(false)
    advanceClock(1)
    expect([breaker.claimProbe(), breaker.claimProbe(), breaker.state()]).toEqual([true, false, 'probing'])
    breaker.recordSuccess()
    expect([breaker.state(), breaker.claimProbe()]).toEqual(['closed', false])
  })

  it('doubles the delay after each failed probe, up to five seconds, and resets it after a success', () => {
    const { breaker, failTimes, advanceClock } = setUp()
    failTimes(breakerFailureThreshold)
    const delays = [1, 2, 3, 4].map(() => {
      const delay = breaker.retryAfterMs()
      advanceClock(delay)
      expect(breaker.claimProbe()).toBe(true)
      breaker.recordFailure(true)
      return delay
    })
    expect(delays).toEqual([1000, 2000, 4000, 5000])
    breaker.recordSuccess()
    failTimes(breakerFailureThreshold)
    expect(breaker.retryAfterMs()).toBe(1000)
  })

  it('ignores failures of earlier calls while it is open or half-open', () => {
    const { breaker, failTimes, advanceClock } = setUp()
    failTimes(breakerFailureThreshold)
    advanceClock(600)
    failTimes(20)
    advanceClock(400)
    expect(breaker.claimProbe()).toBe(true)
    failTimes(20)
    expect([breaker.state(), breaker.claimProbe()]).toEqual(['probing', false])
  })
})
