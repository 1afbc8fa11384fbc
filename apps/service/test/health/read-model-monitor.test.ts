import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createLogger } from '#platform/logging'
import { ReadModelMonitor } from '../../src/health/read-model-monitor.js'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

it('does not report the Merkle tree as stuck while it waits for the room index', async () => {
  let caughtUp = false
  const store = { head: async () => 9n, raw: { readAll: () => [] } }
  const roomIndex = { position: () => 9n, failures: () => 0, status: () => ({ caughtUp }) }
  const emptyTree = { position: () => -1n, failures: () => 0 }
  const monitor = new ReadModelMonitor(store, roomIndex, emptyTree, createLogger('silent'))
  monitor.start()

  await vi.advanceTimersByTimeAsync(300_000)
  const whileWaiting = monitor.describe('tree')
  caughtUp = true
  await vi.advanceTimersByTimeAsync(300_000)
  monitor.stop()

  expect(whileWaiting).toEqual({})
  expect(monitor.describe('tree')).toMatchObject({ state: 'stuck' })
})
