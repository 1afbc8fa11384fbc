import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { ReadConsistencyService } from '../../src/infrastructure/read-consistency.service.js'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const never = () => new Promise(() => undefined)

/** The index is at position 5 of a shared log. */
const createService = ({ head = async () => 5n }) => {
  const service = new ReadConsistencyService(
    { head, isShared: true },
    { lastWrittenPosition: () => -1n },
    { status: () => ({ position: 5n, caughtUp: true }), position: () => 5n, readToEnd: never },
    {},
    { backlog: { waiting: 0 } },
  )
  return async (options = {}) => (await service.beginRead({ readsIndex: true, content: 'records', ...options })).getLag()
}

it('does not need the worker thread on an idle ledger', async () => {
  expect(await createService({})()).toBeUndefined()
})

it('lets concurrent lists share a read of the log, but not a read that began before them', async () => {
  const firstRead = Promise.withResolvers()
  const head = vi.fn<() => Promise<bigint>>(async () => 5n).mockReturnValueOnce(firstRead.promise)
  const readLag = createService({ head })
  const firstList = readLag()
  await vi.advanceTimersByTimeAsync(0)
  const laterLists = Array.from({ length: 50 }, () => readLag())

  firstRead.resolve(5n)
  await Promise.all([firstList, ...laterLists])

  expect(head).toHaveBeenCalledTimes(2)
})

it.each([
  ["the index does not reach another instance's write", async () => 9n, 4],
  ['the store does not respond', never, 1],
  ['the store fails', () => Promise.reject(new Error('unavailable')), 1],
])('reports a lag within a second if %s', async (_, head, expectedLag) => {
  let lag
  void createService({ head })().then((result) => (lag = result))

  await vi.advanceTimersByTimeAsync(1000)

  expect(lag).toBe(expectedLag)
})

it('does not count the time in which its own thread was blocked', async () => {
  const firstRead = Promise.withResolvers()
  const lag = createService({ head: vi.fn<() => Promise<bigint>>(never).mockReturnValueOnce(firstRead.promise) })()
  await vi.advanceTimersByTimeAsync(0)

  // The synchronous form runs no promise callbacks in between.
  vi.advanceTimersByTime(2000)
  await vi.advanceTimersByTimeAsync(300)
  firstRead.resolve(5n)

  expect(await lag).toBeUndefined()
})

it('neither waits nor reports a lag during an outage if there is no other instance', async () => {
  expect(await createService({ head: never })({ ignoresOtherInstances: true })).toBeUndefined()
})
