import { expect, it, onTestFinished, vi } from 'vitest'
import { createConsumerStore, createFeed } from '#feed'
import { createMemoryStore } from '../../../../store/test/support/memory-store.js'
import { runDeliveryLoop } from '../../../src/deliveries/engine/delivery-loop.js'
import { createGrowingLog } from '../support/simulation.js'
import { silentLogger } from '../../../../../test/support/service/test-logger.js'

it('does not start the failover timeout until the active instance has events to deliver', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date', 'performance'], fakeNodeBuiltins: true })
  onTestFinished(() => void vi.useRealTimers())
  const store = createMemoryStore()
  const consumers = createConsumerStore({ store, locate: createFeed({ store }).locate, now: () => new Date().toISOString() })
  await consumers.register({ name: 'one', from: 'start', cursor: '0', types: undefined, createdBy: null })
  const { registration } = (await consumers.find('one'))!
  await consumers.saveProgress(registration, { acked: '0', delivered: '0', standing: { lanes: {}, by: 'another' } }, -1)
  const { source } = createGrowingLog({ rooms: ['a'], intervalMs: 20_000, scanLimit: 10 })
  const send = vi.fn<() => Promise<{ status: number }>>(async () => ({ status: 204 }))
  const abortController = new AbortController()
  onTestFinished(() => abortController.abort())
  const irrelevantOptions = {
    idOf: () => '',
    maxStoredAttempts: 1,
    onAttempt: () => undefined,
    logger: silentLogger,
    retryDelays: { first: 1, max: 1 },
  }
  void runDeliveryLoop(abortController.signal, { ...irrelevantOptions, consumers, registration, instanceId: 'this one', source, send })

  await vi.advanceTimersByTimeAsync(24_000)
  expect(send).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(6_000)
  expect(send).toHaveBeenCalledOnce()
})
