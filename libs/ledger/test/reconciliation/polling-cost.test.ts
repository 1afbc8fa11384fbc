import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { createOperationReconciler } from '../../src/reconciliation/operation-reconciler.js'

/** Runs the reconciler for a simulated minute in which every check fails. */
const runDuringOutage = async (count: number) => {
  using cleanup = new DisposableStack()
  cleanup.defer(syncBuiltinESMExports)
  cleanup.defer(vi.useRealTimers)
  vi.useFakeTimers({ toFake: ['Date', 'performance', 'setTimeout', 'clearTimeout'] })
  cleanup.use(vi.spyOn(timers, 'setTimeout').mockImplementation((ms) => new Promise((resolve) => setTimeout(resolve, ms))))
  syncBuiltinESMExports()
  const now = () => new Date().toISOString()
  const operations = Array.from({ length: count }, (_, index) => ({
    operationId: `${index}`,
    roomId: `room-${index}`,
    status: 'unresolved',
    requestedAt: now(),
  }))
  let readCount = 0
  const checkTimes = new Map<string, number[]>(operations.map(({ roomId }) => [roomId, []]))
  const failure = new Error('The vendor is down')
  const reconciler = createOperationReconciler({
    now,
    roomMutex: {
      runExclusive: async (roomId) => {
        checkTimes.get(roomId).push(performance.now())
        throw failure
      },
    },
    roomsToReconcile: () => [],
    openOperations: ({ after, limit }) => {
      const first = after ? Number(after.operationId) + 1 : 0
      const page = operations.slice(first, first + limit)
      readCount += page.length
      return page
    },
    onError: () => undefined,
  })
  reconciler.start()
  await vi.advanceTimersByTimeAsync(60_000)
  vi.clearAllTimers()
  return { readCount, checkTimes: [...checkTimes.values()] }
}

it('reads at most twice as many operations if ten times as many are open, and still retries each', async () => {
  const [few, many] = [await runDuringOutage(300), await runDuringOutage(3_000)]

  expect(many.readCount).toBeLessThanOrEqual(2 * few.readCount)
  expect(Math.min(...many.checkTimes.map(({ length }) => length))).toBeGreaterThanOrEqual(2)
  expect(Math.min(...many.checkTimes.map(([first, second]) => second - first))).toBeGreaterThan(250)
})
