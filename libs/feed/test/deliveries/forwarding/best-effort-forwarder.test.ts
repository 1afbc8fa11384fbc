import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { createBestEffortForwarder } from '../../../src/deliveries/forwarding/best-effort-forwarder.js'

/** Fake timers do not cover `node:timers/promises`. */
const sleepOnFakeTimers = (ms, _value, { signal }) =>
  new Promise((resolve) => {
    setTimeout(resolve, signal.aborted ? 0 : ms)
    signal.addEventListener('abort', resolve)
  })

const callback = { query: '', headers: {}, body: '{}' }
const minuteMs = 60_000

/** Sends one callback to a target that is down for some time. */
const forwardDuringOutage = (outageMs: number, retryAfter?: number) => {
  const results: string[] = []
  const attemptTimes: number[] = []
  const startedAt = performance.now()
  const shutdown = new AbortController()
  const send = async () => {
    attemptTimes.push(performance.now() - startedAt)
    return attemptTimes.at(-1)! < outageMs ? { status: 503, retryAfter } : { status: 200 }
  }
  const forwarder = createBestEffortForwarder(send, (result) => results.push(result), shutdown.signal)
  forwarder.send(callback)
  return { results, attemptTimes, shutdown, forwarder }
}

describe('the best-effort forwarder', () => {
  beforeEach(() => {
    vi.useFakeTimers()
    const spy = vi.spyOn(timers, 'setTimeout').mockImplementation(sleepOnFakeTimers)
    syncBuiltinESMExports()
    return () => {
      spy.mockRestore()
      syncBuiltinESMExports()
      vi.useRealTimers()
    }
  })

  it.each([0, 15_000, 10 * minuteMs])('delivers a callback once after an outage of %i ms', async (outageMs) => {
    const { results } = forwardDuringOutage(outageMs)
    await vi.advanceTimersByTimeAsync(outageMs + minuteMs)
    expect(results.filter((result) => result !== 'failed')).toEqual(['taken'])
  })

  it('backs off, and reports the callback as lost after ten minutes', async () => {
    const { results } = forwardDuringOutage(Infinity)
    await vi.advanceTimersByTimeAsync(11 * minuteMs)
    expect(results).toEqual([...Array(16).fill('failed'), 'lost'])
  })

  it('honors Retry-After', async () => {
    const { attemptTimes } = forwardDuringOutage(1, 20 * minuteMs)
    await vi.advanceTimersByTimeAsync(30 * minuteMs)
    expect(attemptTimes).toEqual([0, 20 * minuteMs])
  })

  it.each([
    [40_000, 'taken'],
    [Infinity, 'lost'],
  ])('makes a last attempt at a shutdown (outage of %d ms)', async (outageMs, outcome) => {
    const { results, shutdown, forwarder } = forwardDuringOutage(outageMs)
    await vi.advanceTimersByTimeAsync(45_000)
    shutdown.abort()
    await forwarder.drain()
    expect(results.at(-1)).toBe(outcome)
  })

  it('gives up rejected callbacks to make room for new ones', async () => {
    const results: string[] = []
    const forwarder = createBestEffortForwarder(
      async ({ query }) => ({ status: query === 'member' ? 404 : 200 }),
      (result) => results.push(result),
      new AbortController().signal,
    )
    const body = 'x'.repeat(252 * 1024)
    const sendMany = async (query: string, count: number) => {
      Array.from({ length: count }, () => forwarder.send({ ...callback, query, body }))
      await vi.advanceTimersByTimeAsync(20_000)
    }
    await sendMany('member', 256)

    await sendMany('battle', 20)

    expect(results.filter((result) => result !== 'failed').toSorted()).toEqual([...Array(20).fill('lost'), ...Array(20).fill('taken')])
    await vi.advanceTimersByTimeAsync(11 * minuteMs)
    expect(results.filter((result) => result === 'lost')).toHaveLength(256)
  })

  it('drops callbacks instead of exhausting memory when the target hangs', async () => {
    const results: string[] = []
    const pendingResponse = Promise.withResolvers<{ status: number }>()
    const forwarder = createBestEffortForwarder(
      () => pendingResponse.promise,
      (result) => results.push(result),
      new AbortController().signal,
    )
    const body = 'x'.repeat(256 * 1024)
    for (let n = 0; n < 300; n += 1) {
      forwarder.send({ ...callback, body })
    }
    expect(results.length).toBeGreaterThan(30)
    pendingResponse.resolve({ status: 200 })
    await forwarder.drain()
    expect(results.filter((result) => result === 'taken').length).toBeGreaterThan(50)
  })
})
