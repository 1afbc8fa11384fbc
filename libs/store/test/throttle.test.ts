import { expect, it, onTestFinished, vi } from 'vitest'
import { createBackoff, createThrottle } from '../src/index.js'

/** @returns when calls were made, in milliseconds, and what asks for them */
const start = () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const begun = performance.now()
  const made: number[] = []
  const calls = createThrottle(() => made.push(performance.now() - begun), createBackoff(20, 50))
  const askFor = (ms: number): void => {
    for (; ms > 0; ms -= 1, vi.advanceTimersByTime(1)) calls.ask()
  }
  return { made, askFor, ...calls }
}

it('given calls all the time, then they become few, and the first after a rest is made at once', () => {
  const { made, ask, askFor } = start()
  askFor(200)
  vi.advanceTimersByTime(1000)
  ask()
  expect(made).toEqual([0, 20, 60, 110, 160, 210, 1200])
})

it('given somebody who waits, then the next call is made after the shortest pause, and without one that is asked for there is none', () => {
  const { made, askFor, hurry } = start()
  askFor(115)
  hurry()
  vi.advanceTimersByTime(1000)
  hurry()
  vi.advanceTimersByTime(1000)
  expect(made).toEqual([0, 20, 60, 110, 130])
})

it('given somebody who waits after the shortest pause, then the call is made at once', () => {
  const { made, askFor, hurry } = start()
  askFor(145)
  const times: unknown[] = []
  const { setTimeout: setTimer } = globalThis
  // Not by a spy: Vitest would put this clock back for the files that follow.
  globalThis.setTimeout = ((call: () => void, ms: number) => setTimer(call, times.push(ms) && ms)) as typeof setTimeout
  hurry()
  // Node warns of a negative time on standard error.
  expect(times).toEqual([0])
  vi.advanceTimersByTime(1)
  expect(made).toEqual([0, 20, 60, 110, 145])
})
