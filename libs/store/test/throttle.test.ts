import { expect, it, onTestFinished, vi } from 'vitest'
import { createBackoff, createThrottle } from '../src/index.js'

it('given calls all the time, then they become few, and the first after a rest is made at once', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const begun = performance.now()
  const made: number[] = []
  const ask = createThrottle(() => made.push(performance.now() - begun), createBackoff(20, 50))
  for (let ms = 0; ms < 200; ms += 1, vi.advanceTimersByTime(1)) ask()
  vi.advanceTimersByTime(1000)
  ask()
  expect(made).toEqual([0, 20, 60, 110, 160, 210, 1200])
})
