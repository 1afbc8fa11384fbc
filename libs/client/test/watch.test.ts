import { getEventListeners } from 'node:events'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { createLedgerClient, LedgerConnectionError, LedgerError } from '#client'

const advance = (ms: number) => vi.advanceTimersByTimeAsync(ms)
const resolveAfter = (ms: number, value: unknown) => new Promise((resolve) => setTimeout(resolve, ms, value))
const createError = (status: number, headers = {}) => new LedgerError(new Response('', { status, headers }), undefined)

/** Creates a client on a simulated feed, whose cursor is the number of events. By default, the query returns that number. */
const setUp = () => {
  const feed = { size: 0, status: 200, deliveredCount: 0, requestCount: 0, heldCount: 0, losesNext: false, types: [], wake: () => {} }
  const fetch = async ({ url, signal }: Request) => {
    const { after, wait, types } = Object.fromEntries(new URL(url).searchParams)
    feed.types = types.split(',')
    const start = after === 'now' ? feed.size : Number(after)
    feed.requestCount += 1
    if (feed.losesNext || (wait !== '0' && start === feed.size && feed.status === 200)) {
      feed.losesNext = false
      feed.heldCount += 1
      await new Promise<void>((resolve, reject) => {
        feed.wake = resolve
        signal.addEventListener('abort', () => reject(signal.reason))
      })
    }
    if (feed.status !== 200 || start > feed.size) {
      return new Response('', { status: start > feed.size ? 409 : feed.status })
    }
    feed.deliveredCount += feed.size - start
    return Response.json({ events: Array.from({ length: feed.size - start }, () => ({})), cursor: String(feed.size) })
  }
  const controller = new AbortController()
  onTestFinished(() => controller.abort())
  const query = vi.fn<() => Promise<unknown>>(async () => feed.size)
  const onRetry = vi.fn<(error: Error) => void>()
  const onRecover = vi.fn<() => void>()
  const watcher = createLedgerClient({ url: 'https://example.org', fetch }).watch(query, { signal: controller.signal, onRetry, onRecover })
  const results: unknown[] = []
  const collect = async () => {
    for await (const result of watcher) {
      results.push(result)
    }
  }
  const changeFeed = (change: object) => Object.assign(feed, change).wake()
  return { feed, changeFeed, query, onRetry, onRecover, controller, watcher, results, collect }
}

describe('watch', () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }))
  afterEach(() => void vi.useRealTimers())

  it('yields at once, runs the query every 30 s without events, and skips an equal result', async () => {
    const { query, results, collect, onRetry } = setUp()
    void collect()
    await advance(0)
    expect(results).toEqual([0])

    await advance(59_000)
    expect(query).toHaveBeenCalledTimes(2)
    query.mockResolvedValue('expired')
    await advance(1_000)

    expect(results).toEqual([0, 'expired'])
    expect(onRetry).not.toHaveBeenCalled()
  })

  it('runs the query once a second on a busy feed, without downloading the feed', async () => {
    const { feed, changeFeed, results, collect } = setUp()
    void collect()
    await advance(0)

    for (let size = 1; size <= 250; size += 1) {
      changeFeed({ size })
      await advance(10)
    }
    await advance(5_000)

    expect(results).toEqual([0, 100, 200, 250])
    expect(feed.deliveredCount).toBe(0)
  })

  it('also waits for on-air events, which the feed omits by default', async () => {
    const { feed, collect } = setUp()

    void collect()
    await advance(0)

    expect(feed.types).toEqual(expect.arrayContaining(['OwnerChanged', 'SubjectErased', 'SeatsChanged', 'PresenceChanged']))
  })

  it('runs a slow query again after it ends, if an event arrived meanwhile', async () => {
    const { changeFeed, query, results, collect } = setUp()
    query.mockImplementationOnce(() => resolveAfter(40_000, 0))
    void collect()
    await advance(100)

    changeFeed({ size: 1 })
    await advance(39_000)
    expect(query).toHaveBeenCalledTimes(1)
    await advance(1_000)

    expect(results).toEqual([0, 1])
  })

  it('holds no request while it waits, and polls a quiet feed every 2 s', async () => {
    const { feed, changeFeed, results, collect } = setUp()
    void collect()
    await advance(60_000)
    expect(feed.heldCount).toBe(0)
    expect(feed.requestCount).toBeLessThanOrEqual(35)

    changeFeed({ size: 1 })
    await advance(2_000)

    expect(results).toEqual([0, 1])
  })

  it('reports each lost response within a minute, and ignores it if it arrives after a newer one', async () => {
    const { query, results, collect, onRetry, onRecover } = setUp()
    query.mockImplementationOnce(() => resolveAfter(100_000, 'outdated')).mockImplementationOnce(() => new Promise(() => {}))
    void collect()

    await advance(46_000)
    expect(onRetry.mock.calls).toEqual([[expect.any(LedgerConnectionError)]])
    expect(onRecover).not.toHaveBeenCalled()
    await advance(60_000)

    expect(results).toEqual([0])
    expect([onRetry.mock.calls.length, onRecover.mock.calls.length]).toEqual([2, 1])
  })

  it.each([0, 15_000, 28_000])('reports and outlasts a response of the feed that is lost after %i ms', async (delayMs) => {
    const { feed, results, collect, onRetry, onRecover } = setUp()
    void collect()
    await advance(delayMs)

    feed.losesNext = true
    await advance(15_000)

    expect([results, onRetry.mock.calls.length, onRecover.mock.calls.length]).toEqual([[0], 1, 1])
  })

  it.each([45_050, 70_000, 600_000])('lets a query finish that always takes %i ms', async (durationMs) => {
    const { query, results, collect } = setUp()
    query.mockImplementation(() => resolveAfter(durationMs, 'slow'))
    void collect()

    await advance(durationMs + 10_000)

    expect(results).toEqual(['slow'])
  })

  it('keeps waiting for the current run if a run that timed out fails', async () => {
    const { query, results, collect, onRetry } = setUp()
    query.mockImplementationOnce(() => resolveAfter(50_000, 0).then(() => Promise.reject(createError(504))))
    query.mockImplementationOnce(() => resolveAfter(20_000, 'second'))
    void collect()

    await advance(70_000)

    expect([results, query.mock.calls.length, onRetry.mock.calls.length]).toEqual([['second'], 2, 1])
  })

  it('calls onRecover once, when both the feed and the query work again, without yielding the same result', async () => {
    const { changeFeed, query, results, collect, onRecover } = setUp()
    void collect()
    await advance(40_000)
    changeFeed({ status: 503 })
    await advance(55_000)
    query.mockRejectedValue(createError(503))
    changeFeed({ status: 200 })
    await advance(11_000)
    expect(onRecover).not.toHaveBeenCalled()

    query.mockResolvedValue(0)
    await advance(11_000)
    expect(onRecover).toHaveBeenCalledTimes(1)
    await advance(60_000)

    expect([results, onRecover.mock.calls.length]).toEqual([[0], 1])
  })

  it('gives a slow consumer the newest result, and leaves nothing running meanwhile', async () => {
    const { changeFeed, watcher, controller } = setUp()
    await watcher.next()
    for (const size of [1, 2, 3]) {
      changeFeed({ size })
      await advance(2_000)
    }

    expect([vi.getTimerCount(), getEventListeners(controller.signal, 'abort')]).toEqual([0, []])
    expect((await watcher.next()).value).toBe(3)
  })

  it.each([
    [new Map([['hall', 'anna']]), new Map([['hall', 'ben']])],
    [{ owners: new Set(['anna']) }, { owners: new Set(['ben']) }],
    [1n, 2n],
    [undefined, null],
  ])('tells %o from %o', async (first, second) => {
    const { query, results, collect } = setUp()
    query.mockResolvedValueOnce(first).mockResolvedValueOnce(structuredClone(first)).mockResolvedValue(second)

    void collect()
    await advance(100_000)

    expect(results).toEqual([first, second])
  })

  it('keeps reading while the feed is down, and continues after a restore', async () => {
    const { changeFeed, results, collect, onRetry } = setUp()
    changeFeed({ size: 5, status: 503 })
    void collect()
    await advance(1_000)
    changeFeed({ size: 6 })
    await advance(30_000)
    expect(results).toEqual([5, 6])

    for (const size of [7, 2, 3]) {
      changeFeed({ size, status: 200 })
      await advance(2_000)
    }

    expect(results).toEqual([5, 6, 7, 2, 3])
    expect(onRetry.mock.lastCall).toMatchObject([{ status: 503 }])
  })

  it.each([
    [createError(503), 1_000],
    [createError(429, { 'Retry-After': '7' }), 7_000],
    [new LedgerConnectionError(undefined), 1_000],
    [new TypeError('fetch failed'), 1_000],
    [new DOMException('Timed out', 'TimeoutError'), 1_000],
  ])('retries a query that fails with %s after %i ms', async (error, delayMs) => {
    const { query, results, collect, onRetry } = setUp()
    query.mockRejectedValueOnce(error)
    void collect()

    await advance(delayMs - 1)
    expect(results).toEqual([])
    await advance(2)

    expect(results).toEqual([0])
    expect(onRetry).toHaveBeenCalledTimes(1)
  })

  it.each([createError(404), createError(409), new TypeError('stream is undefined')])('throws %s from the query', async (error) => {
    const { query, collect } = setUp()
    query.mockRejectedValue(error)

    await expect(collect()).rejects.toBe(error)
  })

  it('throws if the credential may not read the feed', async () => {
    const { changeFeed, collect } = setUp()
    changeFeed({ status: 403 })

    await expect(collect()).rejects.toMatchObject({ status: 403 })
  })

  it.each([
    ['waits for an event', async () => 0],
    ['runs the query', () => new Promise(() => {})],
    ['waits to retry', () => Promise.reject(createError(503))],
  ])('ends without an error if it is aborted while it %s', async (_state, implementation) => {
    const { query, controller, collect } = setUp()
    query.mockImplementation(implementation)
    const end = collect()
    await advance(500)

    controller.abort()
    await end

    expect([query.mock.calls.length, vi.getTimerCount()]).toEqual([1, 0])
  })

  it('rejects a promise in place of a function', async () => {
    const watcher = createLedgerClient({ url: 'https://example.org' }).watch(Promise.resolve(1))

    await expect(watcher.next()).rejects.toThrow('query must be a function')
  })
})
