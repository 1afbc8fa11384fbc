import * as fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createRateLimiter, type PermitWaitResult } from '../src/client/rate-limiter.js'

const maxWaitMs = 2000
const neverAborted = new AbortController().signal

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** Simulates callers that arrive at the given times (in milliseconds), and records when each was admitted and how each call ended. */
const simulate = async (perSecond: number, callers: readonly { readonly at: number; readonly background: boolean }[]) => {
  const limiter = createRateLimiter(perSecond, maxWaitMs, neverAborted)
  const startedAt = performance.now()
  const admitted: { readonly at: number; readonly background: boolean; readonly waited: number }[] = []
  const outcomes: Promise<PermitWaitResult | 'refused'>[] = []
  for (const { at, background } of callers.toSorted((a, b) => a.at - b.at)) {
    await vi.advanceTimersByTimeAsync(at - (performance.now() - startedAt))
    const arrivedAt = performance.now() - startedAt
    const { permit } = limiter.reserve(background)
    outcomes.push(
      permit
        ? permit.take().then((outcome) => {
            const now = performance.now() - startedAt
            if (outcome === 'go') {
              admitted.push({ at: now, background, waited: now - arrivedAt })
            }
            return outcome
          })
        : Promise.resolve('refused'),
    )
  }
  await vi.advanceTimersByTimeAsync(10_000)
  return { admitted, outcomes: await Promise.all(outcomes), waiting: limiter.waiting() }
}
const maxPerSecond = (times: readonly number[]): number =>
  Math.max(0, ...times.map((from) => times.filter((at) => at >= from && at < from + 1000).length))

describe('the rate limiter', () => {
  it('never exceeds the per-second limit or the maximum wait time', async () => {
    const caller = fc.record({ at: fc.nat(5000), background: fc.boolean() })
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 60 }), fc.array(caller, { maxLength: 300 }), async (perSecond, callers) => {
        const { admitted, outcomes, waiting } = await simulate(perSecond, callers)
        expect(maxPerSecond(admitted.map(({ at }) => at))).toBeLessThanOrEqual(perSecond)
        expect(outcomes).toHaveLength(callers.length)
        expect(waiting).toBe(0)
        for (const { waited } of admitted) {
          expect(waited).toBeLessThanOrEqual(maxWaitMs + 1)
        }
      }),
      { numRuns: 60 },
    )
  })

  it.each([1, 2, 10, 200, 1000])('achieves at least 90 percent of a limit of %i calls per second under load', async (perSecond) => {
    const callers = Array.from({ length: perSecond * 12 }, (_, n) => ({
      at: Math.floor((n * 10_000) / (perSecond * 12)),
      background: false,
    }))
    const { admitted } = await simulate(perSecond, callers)
    expect(admitted.filter(({ at }) => at < 10_000).length).toBeGreaterThanOrEqual(Math.floor(perSecond * 10 * 0.9))
  })

  it('limits a burst to 5 percent of the per-second limit', async () => {
    const { admitted } = await simulate(
      200,
      Array.from({ length: 100 }, () => ({ at: 5000, background: false })),
    )
    expect(admitted.filter(({ at }) => at === 5000)).toHaveLength(10)
    expect(admitted).toHaveLength(100)
  })

  it('immediately rejects a call that would wait too long, and says when to retry', async () => {
    const limiter = createRateLimiter(10, maxWaitMs, neverAborted)
    const reservations = Array.from({ length: 30 }, () => limiter.reserve(false))
    const retryDelays = reservations.flatMap((reservation) => (reservation.permit ? [] : [reservation.retryAfterMs]))
    expect(retryDelays).toHaveLength(10)
    for (const ms of retryDelays) {
      expect(ms).toBeGreaterThan(maxWaitMs)
    }
    // A released slot becomes available to the next caller, and releasing a permit twice frees only one slot.
    reservations[0]!.permit!.release()
    reservations[0]!.permit!.release()
    expect(limiter.reserve(false).permit).toBeDefined()
    expect(limiter.reserve(false).permit).toBeUndefined()
  })

  it('serves foreground calls first, and times out background calls', async () => {
    const limiter = createRateLimiter(10, maxWaitMs, neverAborted)
    const order: string[] = []
    const take = (name: string, background: boolean) =>
      limiter
        .reserve(background)
        .permit!.take()
        .then((outcome) => void order.push(`${name} ${outcome}`))
    const calls = [take('first', true), take('drift', true), take('admin', false), take('again', false)]
    await vi.advanceTimersByTimeAsync(1000)
    await Promise.all(calls)
    expect(order).toEqual(['first go', 'admin go', 'again go', 'drift go'])

    for (let n = 0; n < 10; n += 1) {
      void limiter.reserve(false).permit?.take()
    }
    const lateCall = take('late', true)
    for (let n = 0; n < 40; n += 1) {
      void limiter.reserve(false).permit?.take()
      await vi.advanceTimersByTimeAsync(60)
    }
    await lateCall
    expect(order.at(-1)).toBe('late late')
  })

  it('cancels all waiting calls when its signal is aborted', async () => {
    const abortController = new AbortController()
    const limiter = createRateLimiter(1, maxWaitMs, abortController.signal)
    const [first, second] = [limiter.reserve(false).permit!.take(), limiter.reserve(false).permit!.take()]
    expect(await first).toBe('go')
    abortController.abort()
    expect(await second).toBe('cut')
    expect(await limiter.reserve(false).permit!.take()).toBe('cut')
  })
})
