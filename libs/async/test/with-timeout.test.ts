import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { withTimeout } from '#async'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

it("passes on the task's result or error, and leaves no timer behind", async () => {
  expect(await withTimeout(100, async () => 'done')).toBe('done')
  await expect(withTimeout(100, () => Promise.reject(new Error('failed')), { fallback: 'late' })).rejects.toThrow('failed')
  expect(vi.getTimerCount()).toBe(0)
})

it.each([
  [undefined, { status: 'rejected', reason: new Error('Timed out after 100 ms.') }],
  [{ fallback: false }, { status: 'fulfilled', value: false }],
  [{ fallback: undefined }, { status: 'fulfilled', value: undefined }],
])('stops waiting for a slow task, with the options %o', async (options, expected) => {
  const task = Promise.withResolvers()
  const outcomes = Promise.allSettled([withTimeout(100, () => task.promise, options)])

  await vi.advanceTimersByTimeAsync(100)
  task.reject(new Error('too late'))

  expect(await outcomes).toEqual([expected])
})
