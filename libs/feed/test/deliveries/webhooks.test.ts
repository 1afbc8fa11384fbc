import { setImmediate as nextRound } from 'node:timers/promises'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { createClock, StoreUnavailable, type EventStore } from '#store'
import { createConsumerStore, createFeed } from '#feed'
import { createMemoryStore } from '../../../store/test/memory-store.js'
import { buildEvent, appendEvents } from '../fixtures.js'
import {
  updateDeliveryState,
  createWebhookDispatcher,
  generateWebhookSecret,
  resetRetries,
  getWebhookSettings,
  webhookStreams,
} from '../../src/deliveries/index.js'
import { silentLogger } from '../../../../test/support/test-logger.js'

/** A webhook for all events of a store, with short retry delays. */
const given = async (store: EventStore, answer: (eventId: string) => number, retryAfter?: number) => {
  const { timestamp: now } = createClock()
  const feed = createFeed({ store })
  const consumers = createConsumerStore({ store, locate: feed.locate, now, streams: webhookStreams })
  const taken: string[] = []
  const webhooks = createWebhookDispatcher({
    consumers,
    feed,
    post: async (_, headers) => {
      const id = headers['webhook-id']!
      const status = answer(id)
      if (status === 204) {
        taken.push(id)
      }
      return { status, retryAfter }
    },
    sdkAppId: 1400000000,
    instanceId: undefined,
    logger: silentLogger,
    retryDelays: { first: 5, max: 20 },
    giveUpMs: 200,
  })
  const push = { secrets: [{ secret: generateWebhookSecret(), until: null }], state: 'active' }
  const target = { url: 'https://example.com/' }
  await consumers.register({ name: 'one', from: 'start', cursor: 'start', types: undefined, createdBy: null, target, push })
  const stop = async () => {
    await webhooks.stop()
    feed.stop()
  }
  return { consumers, webhooks, taken, stop, state: async () => getWebhookSettings((await consumers.find('one'))!.registration) }
}

describe('a webhook that fails', () => {
  let stop: () => Promise<void>
  afterEach(() => stop())

  it('given a target that asks for a second, then it gets it, whatever is recorded meanwhile; also from the next instance', async () => {
    const store = createMemoryStore()
    const asked: number[] = []
    const busyAtFirst = () => (asked.push(performance.now()) === 1 ? 503 : 204)
    const one = await given(store, busyAtFirst, 1_000)
    stop = one.stop
    await appendEvents(store, 'room-a', buildEvent('OwnerChanged', { id: ids[0]! }))
    await one.webhooks.syncNow()
    await expect.poll(() => asked.length).toBeGreaterThan(0)
    await appendEvents(store, 'room-b', buildEvent('OwnerChanged', { id: ids[1]!, data: { roomId: 'b', to: 'bob' } }))
    await one.stop()
    const other = await given(store, busyAtFirst, 1_000)
    stop = other.stop
    await other.webhooks.syncNow()
    await expect.poll(() => other.taken.toSorted()).toEqual(ids)
    expect(asked[1]! - asked[0]!).toBeGreaterThanOrEqual(990)
  })

  it('given nothing is taken, then it is given up, and when it is resumed, then nothing was skipped', async () => {
    const store = createMemoryStore()
    let isRepaired = false
    const one = await given(store, () => (isRepaired ? 204 : 500))
    stop = one.stop
    for (const id of ids) {
      await appendEvents(store, 'room-a', buildEvent('OwnerChanged', { id }))
    }
    await one.webhooks.syncNow()
    await expect.poll(async () => (await one.state()).state).toBe('failed')
    expect((await one.state()).why).toMatch('three days')
    isRepaired = true
    await updateDeliveryState(one.consumers, 'one', (standing) => resetRetries(standing, new Date().toISOString()))
    await one.consumers.updatePushSettings('one', { state: 'active', why: null })
    await one.webhooks.syncNow()
    await expect.poll(() => one.taken).toEqual(ids)
  })

  it('given one event that is never taken, then others are delivered, and the webhook is given up all the same', async () => {
    const store = createMemoryStore()
    const one = await given(store, (id) => (id === ids[0] ? 500 : 204))
    stop = one.stop
    await appendEvents(store, 'room-a', buildEvent('OwnerChanged', { id: ids[0]! }))
    await appendEvents(store, 'room-b', buildEvent('OwnerChanged', { id: ids[1]!, data: { roomId: 'b', to: 'bob' } }))
    await one.webhooks.syncNow()
    await expect.poll(async () => (await one.state()).state).toBe('failed')
    expect(one.taken).toEqual([ids[1]])
  })
})

const ids = ['00000000-0000-4000-8000-000000000001', '00000000-0000-4000-8000-000000000002']

describe('the delivery loops of webhooks', () => {
  const noTask = async (): Promise<void> => undefined
  /** A delivery loop reads the progress of its webhook as soon as it starts, so these reads count the loops that were started. */
  const setUp = async () => {
    const { webhooks, consumers, stop } = await given(createMemoryStore(), () => 204)
    onTestFinished(stop)
    return { webhooks, consumers, loopStarts: vi.spyOn(consumers, 'find') }
  }

  it('resume once, after the outer of two nested pauses', async () => {
    const { webhooks, loopStarts } = await setUp()
    await webhooks.syncNow()
    await webhooks.pauseDuring(async () => {
      loopStarts.mockClear()
      await webhooks.pauseDuring(noTask)
      await webhooks.syncNow()
      await nextRound()
      expect(loopStarts).not.toHaveBeenCalled()
    })
    await nextRound()
    expect(loopStarts).toHaveBeenCalledOnce()
  })

  it('stay stopped if a pause ends after the shutdown', async () => {
    const { webhooks, loopStarts } = await setUp()
    await webhooks.syncNow()
    await webhooks.pauseDuring(async () => {
      await webhooks.stop()
      loopStarts.mockClear()
    })
    await nextRound()
    expect(loopStarts).not.toHaveBeenCalled()
  })

  it('can be paused while the list of webhooks cannot be read', { timeout: 10_000 }, async () => {
    const { webhooks, consumers } = await setUp()
    await webhooks.syncNow()
    vi.spyOn(consumers, 'list').mockRejectedValue(new StoreUnavailable('down'))
    const task = vi.fn<() => Promise<void>>(noTask)
    await webhooks.pauseDuring(task)
    expect(task).toHaveBeenCalledOnce()
  })

  it('queue no checks behind one that hangs, and stop without waiting for it', { timeout: 10_000 }, async () => {
    const { webhooks, consumers } = await setUp()
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    onTestFinished(() => void vi.useRealTimers())
    const outage = Promise.withResolvers<never[]>()
    const list = vi.spyOn(consumers, 'list').mockReturnValue(outage.promise)
    webhooks.start()
    vi.advanceTimersByTime(60_000)
    outage.resolve([])
    await nextRound()
    expect(list).toHaveBeenCalledOnce()

    list.mockReturnValue(new Promise(() => undefined))
    vi.advanceTimersByTime(1_000)
    await webhooks.stop()
  })
})
