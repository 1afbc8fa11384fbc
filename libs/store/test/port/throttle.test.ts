import { expect, it, onTestFinished, vi } from 'vitest'
import { Backoff } from '#async'
import { createThrottle } from '../../src/index.js'

it('throttles continuous calls, and runs the first call after an idle period immediately', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const startedAt = performance.now()
  const callTimes: number[] = []
  const throttled = createThrottle(() => callTimes.push(performance.now() - startedAt), new Backoff({ initialMs: 20, maxMs: 50 }))
  for (let ms = 0; ms < 200; ms += 1, vi.advanceTimersByTime(1)) {
    throttled()
  }
  vi.advanceTimersByTime(1000)
  throttled()
  expect(callTimes).toEqual([0, 20, 60, 110, 160, 210, 1200])
})
