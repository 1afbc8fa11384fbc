import { expect, it, onTestFinished, vi } from 'vitest'
import { createNonRoomEvent } from '#store'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { GracePeriod } from '../../src/reconciliation/grace-period.js'
import { erasureJournalStream } from '../../src/rewrite/rewrite-journal.js'

const beginErasure = (store) =>
  store.append(erasureJournalStream, [createNonRoomEvent('ErasureBegun', {}, new Date().toISOString())], 'any')

it.each([
  ['is outdated by an erasure that has not touched its room', beginErasure, true],
  ['is outdated by a restore', (store) => store.invalidation.invalidate('all'), true],
  ['is not outdated by an erasure from before its read', () => undefined, false],
])('a finding %s', async (_, actDuringGracePeriod, expected) => {
  const store = createMemoryStore()
  const { promise, resolve, reject } = Promise.withResolvers()
  const gracePeriod = new GracePeriod({ store, graceMs: 0, onError: reject })
  onTestFinished(() => gracePeriod.stop())
  await beginErasure(store)
  await gracePeriod.add('hall', 'key', async (isOutdated) => resolve(await isOutdated()))

  await actDuringGracePeriod(store)
  gracePeriod.start()

  expect(await promise).toBe(expected)
})

it('handles a finding on time after it has had none', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const gracePeriod = new GracePeriod({ store: createMemoryStore(), graceMs: 100, onError: () => undefined })
  onTestFinished(() => gracePeriod.stop())
  const handle = vi.fn<() => Promise<undefined>>(async () => undefined)
  gracePeriod.start()
  await vi.advanceTimersByTimeAsync(1_000)

  await gracePeriod.add('hall', 'key', handle)
  await vi.advanceTimersByTimeAsync(200)

  expect(handle).toHaveBeenCalledOnce()
})

it('handles only a few findings at once, because each can call the vendor', async () => {
  const gracePeriod = new GracePeriod({ store: createMemoryStore(), graceMs: 0, onError: () => undefined })
  onTestFinished(() => gracePeriod.stop())
  const countsInFlight: number[] = []
  let inFlight = 0
  for (let index = 0; index < 100; index += 1) {
    await gracePeriod.add(`room-${index}`, 'key', async () => {
      countsInFlight.push((inFlight += 1))
      await Promise.resolve()
      inFlight -= 1
    })
  }

  gracePeriod.start()

  await expect.poll(() => countsInFlight.length).toBe(100)
  expect(Math.max(...countsInFlight)).toBe(16)
})
