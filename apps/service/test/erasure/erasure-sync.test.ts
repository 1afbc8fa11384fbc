import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { Deadline } from '#async'
import { createLogger } from '#platform/logging'
import { CacheInvalidation } from '#store'
import { ErasureSync } from '../../src/erasure/erasure-sync.service.js'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

it.each([
  ['rejects requests while a long backlog of rewrites is loading', 7n, false],
  ['accepts requests while the store is silent', -1n, true],
])('%s', async (_, newestSeenRewrite, isCurrent) => {
  const sync = Promise.withResolvers()
  const store = {
    isShared: true,
    invalidation: new CacheInvalidation(),
    syncRewrites: () => sync.promise,
    getNewestSeenRewrite: () => newestSeenRewrite,
  }
  const readModel = { status: () => ({ position: 0n }), waitFor: async () => true }
  const erasureSync = new ErasureSync(store, readModel, readModel, createLogger('silent'))
  await vi.advanceTimersByTimeAsync(3_000)

  const request = erasureSync.waitUntilCurrent(new Deadline(5_000))
  await vi.advanceTimersByTimeAsync(10_000)
  expect(await request).toBe(isCurrent)

  sync.resolve(newestSeenRewrite)
  await vi.advanceTimersByTimeAsync(0)
  expect(await erasureSync.waitUntilCurrent(new Deadline(5_000))).toBe(true)
})
