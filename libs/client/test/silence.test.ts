import { getEventListeners } from 'node:events'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createLedgerClient } from '#client'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }))
afterEach(() => void vi.useRealTimers())

const createClient = (fetch) => createLedgerClient({ url: 'https://example.org', fetch })
const never = () => new Promise(() => undefined)
const respondWith =
  (type: string, body = new ReadableStream()) =>
  async () =>
    new Response(body, { headers: { 'Content-Type': type } })
const readOutcomeAfter = async (seconds: number, work: Promise<unknown>) => {
  const outcome = work.catch(({ name }) => name)
  await vi.advanceTimersByTimeAsync(seconds * 1000)
  return Promise.race([outcome, Promise.resolve('waiting')])
}

it.each([
  ['before its headers', never, {}, {}],
  ['and the caller has a signal', never, {}, { signal: new AbortController().signal }],
  ['within JSON', respondWith('application/json'), {}, {}],
  ['within CSV', respondWith('text/csv'), { format: 'csv' }, {}],
])('fails if the service falls silent %s', async (_, fetch, params, options) => {
  expect(await readOutcomeAfter(126, createClient(fetch).listBroadcasts(params, options))).toBe('LedgerConnectionError')
})

it('waits an hour for an erasure, and then aborts the request', async () => {
  const fetch = vi.fn<(request: Request) => Promise<unknown>>(never)
  const erasure = createClient(fetch).eraseAccount({ account: 'anna', reason: 'Requested' }, { signal: new AbortController().signal })

  expect(await readOutcomeAfter(3_599, erasure)).toBe('waiting')
  expect(await readOutcomeAfter(2, erasure)).toBe('LedgerConnectionError')
  expect(fetch.mock.lastCall[0].signal.aborted).toBe(true)
})

it('lets a download and its consumer take any time, until the data stops', async () => {
  const { readable, writable } = new TransformStream()
  const writer = writable.getWriter()
  const reader = (await createClient(respondWith('application/x-ndjson', readable)).exportEvents()).getReader()

  for (const value of [Uint8Array.of(1), Uint8Array.of(2)]) {
    setTimeout(() => void writer.write(value), 100_000)
    expect(await readOutcomeAfter(500, reader.read())).toEqual({ done: false, value })
  }

  expect(await readOutcomeAfter(126, reader.read())).toBe('TimeoutError')
})

it("follows the caller's signal until a request or its stream has ended", async () => {
  const { signal } = new AbortController()

  await createClient(async () => Response.json({ items: [] })).listRooms({}, { signal })
  const stream = await createClient(respondWith('application/x-ndjson')).exportEvents({}, { signal })
  expect(getEventListeners(signal, 'abort')).toHaveLength(1)

  await stream.cancel()
  expect(getEventListeners(signal, 'abort')).toEqual([])
})
