import { randomUUID } from 'node:crypto'
import { setImmediate as nextRound } from 'node:timers/promises'
import { afterEach, assert, describe, expect, it, onTestFinished, vi } from 'vitest'
import { createClock, StoreUnavailableError, type EventStore } from '#store'
import { createConsumerStore, createFeed } from '#feed'
import { createMemoryStore } from '../../../../store/test/support/memory-store.js'
import { buildEvent, appendEvents } from '../../fixtures.js'
import {
  updateDeliveryState,
  createWebhookDispatcher,
  generateWebhookSecret,
  resetRetries,
  getWebhookSettings,
  webhookStreamNames,
} from '../../../src/deliveries/index.js'
import { collectMessages } from '../../../../../test/support/service/test-logger.js'

/** Registers a webhook for all events in the store, with short retry delays. */
const createFixture = async (
  store: EventStore,
  getStatus: (eventId: string, body: string) => number,
  retryAfter?: number,
  batch?: number,
) => {
  const { timestamp: now } = createClock()
  const feed = createFeed({ store })
  const consumers = createConsumerStore({ store, locate: feed.locate, now, streams: webhookStreamNames })
  const delivered: string[] = []
  const messages: string[] = []
  const continuity = { check: async () => undefined }
  const webhooks = createWebhookDispatcher({
    continuity,
    store,
    consumers,
    feed,
    post: async (_, headers, body) => {
      const id = headers['webhook-id']!
      const status = getStatus(id, String(body))
      if (status === 204) {
        delivered.push(id)
      }
      return { status, retryAfter }
    },
    readKeyStatus: async () => ({ keys: [], revocations: new Map() }),
    sdkAppId: 1400000000,
    instanceId: undefined,
    logger: collectMessages(messages),
    retryDelays: { first: 5, max: 20 },
    giveUpMs: 200,
  })
  const push = { secrets: [{ secret: generateWebhookSecret(), until: null }], state: 'active' }
  const target = { url: 'https://example.com/', ...(batch && { batch }) }
  await consumers.register({ name: 'one', from: 'start', cursor: 'start', types: undefined, createdBy: null, target, push })
  const stop = async () => {
    await webhooks.stop()
    feed.stop()
  }
  const state = async () => getWebhookSettings((await consumers.find('one'))!.registration)
  return { continuity, consumers, feed, webhooks, delivered, messages, stop, state }
}

describe('a failing webhook', () => {
  let stop: () => Promise<void>
  afterEach(() => stop())

  it('waits for the Retry-After delay, even if new events arrive or the service restarts', async () => {
    const store = createMemoryStore()
    const requestTimes: number[] = []
    const rejectFirstRequest = () => (requestTimes.push(performance.now()) === 1 ? 503 : 204)
    const fixture = await createFixture(store, rejectFirstRequest, 1_000)
    stop = fixture.stop
    await appendEvents(store, 'room-a', buildEvent('OwnerChanged', { id: ids[0]! }))
    await fixture.webhooks.syncNow()
    await expect.poll(() => requestTimes.length).toBeGreaterThan(0)
    await appendEvents(store, 'room-b', buildEvent('OwnerChanged', { id: ids[1]!, data: { roomId: 'b', to: 'bob' } }))
    await fixture.stop()
    const restartedFixture = await createFixture(store, rejectFirstRequest, 1_000)
    stop = restartedFixture.stop
    await restartedFixture.webhooks.syncNow()
    await expect.poll(() => restartedFixture.delivered.toSorted()).toEqual(ids)
    expect(requestTimes[1]! - requestTimes[0]!).toBeGreaterThanOrEqual(990)
  })

  it.each([1, 3])('receives smaller batches after a 413, in order, with %i room(s)', async (rooms) => {
    const store = createMemoryStore()
    const received: { subject: string; revision: number }[] = []
    const acceptUpToThree = (_id: string, body: string) => {
      const events = JSON.parse(body)
      if (events.length > 3) {
        return 413
      }
      received.push(...events)
      return 204
    }
    const fixture = await createFixture(store, acceptUpToThree, undefined, 500)
    stop = fixture.stop
    for (let index = 0; index < 30; index += 1) {
      await appendEvents(store, `room-${index % rooms}`, buildEvent('OwnerChanged', { id: crypto.randomUUID() }))
    }
    await fixture.webhooks.syncNow()
    await expect.poll(async () => received.length >= 30 || (await fixture.state()).state === 'failed').toBe(true)
    expect(received).toHaveLength(30)
    for (const events of Map.groupBy(received, ({ subject }) => subject).values()) {
      expect(events.map(({ revision }) => revision)).toEqual([...events.keys()])
    }
  })

  it('is marked as failed, and delivers all pending events when it is resumed', async () => {
    const store = createMemoryStore()
    let isRepaired = false
    const fixture = await createFixture(store, () => (isRepaired ? 204 : 500))
    stop = fixture.stop
    for (const id of ids) {
      await appendEvents(store, 'room-a', buildEvent('OwnerChanged', { id }))
    }
    await fixture.webhooks.syncNow()
    await expect.poll(async () => (await fixture.state()).state).toBe('failed')
    expect((await fixture.state()).why).toMatch('three days')
    isRepaired = true
    await updateDeliveryState(fixture.consumers, 'one', (deliveryState) => resetRetries(deliveryState, new Date().toISOString()))
    await fixture.consumers.updatePushSettings('one', { state: 'active', why: null })
    await fixture.webhooks.syncNow()
    await expect.poll(() => fixture.delivered).toEqual(ids)
  })

  it('is marked as failed if one event is repeatedly rejected, even if events from other rooms are delivered', async () => {
    const store = createMemoryStore()
    const fixture = await createFixture(store, (id) => (id === ids[0] ? 500 : 204))
    stop = fixture.stop
    await appendEvents(store, 'room-a', buildEvent('OwnerChanged', { id: ids[0]! }))
    await appendEvents(store, 'room-b', buildEvent('OwnerChanged', { id: ids[1]!, data: { roomId: 'b', to: 'bob' } }))
    await fixture.webhooks.syncNow()
    await expect.poll(async () => (await fixture.state()).state).toBe('failed')
    expect(fixture.delivered).toEqual([ids[1]])
  })
})

const ids = ['00000000-0000-4000-8000-000000000001', '00000000-0000-4000-8000-000000000002']

describe('webhook delivery loops', () => {
  const noop = async (): Promise<void> => undefined
  /** A delivery loop reads its webhook's progress as soon as it starts, so these reads count the loops that were started. */
  const setUp = async () => {
    const { webhooks, consumers, stop } = await createFixture(createMemoryStore(), () => 204)
    onTestFinished(stop)
    return { webhooks, consumers, loopStarts: vi.spyOn(consumers, 'find') }
  }

  it('resume only when the outermost nested pause ends', async () => {
    const { webhooks, loopStarts } = await setUp()
    await webhooks.syncNow()
    await webhooks.pauseDuring(async () => {
      loopStarts.mockClear()
      await webhooks.pauseDuring(noop)
      await webhooks.syncNow()
      await nextRound()
      expect(loopStarts).not.toHaveBeenCalled()
    })
    await nextRound()
    expect(loopStarts).toHaveBeenCalledOnce()
  })

  it('send nothing to a former URL while the dispatcher has not reloaded the list yet', async () => {
    const store = createMemoryStore()
    const { webhooks, consumers, delivered, stop } = await createFixture(store, () => 204)
    onTestFinished(stop)
    await appendEvents(store, 'room-a', buildEvent('OwnerChanged', { id: ids[0]! }))
    vi.spyOn(consumers, 'list').mockResolvedValue(await consumers.list())
    await consumers.updatePushSettings('one', { url: 'https://example.com/moved' })
    const progressReads = vi.spyOn(consumers, 'find')

    await webhooks.syncNow()

    await expect.poll(() => progressReads.mock.calls.length).toBeGreaterThan(1)
    expect(delivered).toEqual([])
  })

  it('do not restart if a pause ends after the dispatcher has shut down', async () => {
    const { webhooks, loopStarts } = await setUp()
    await webhooks.syncNow()
    await webhooks.pauseDuring(async () => {
      await webhooks.stop()
      loopStarts.mockClear()
    })
    await nextRound()
    expect(loopStarts).not.toHaveBeenCalled()
  })

  it('can be paused while the list of webhooks cannot be read', async () => {
    const { webhooks, consumers } = await setUp()
    await webhooks.syncNow()
    vi.spyOn(consumers, 'list').mockRejectedValue(new StoreUnavailableError('down'))
    const task = vi.fn<() => Promise<void>>(noop)
    await webhooks.pauseDuring(task)
    expect(task).toHaveBeenCalledOnce()
  })

  it('shut down promptly and avoid overlapping reloads when reloading the webhook list hangs', async () => {
    const { webhooks, consumers } = await setUp()
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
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

it('delivers nothing to a webhook that the check for lost events pauses', async () => {
  const store = createMemoryStore()
  const { consumers, continuity, webhooks, delivered, stop, state } = await createFixture(store, () => 204)
  onTestFinished(stop)
  await appendEvents(store, 'room-a', buildEvent('OwnerChanged', { id: ids[0]! }))
  continuity.check = async () => void (await consumers.updatePushSettings('one', { state: 'paused' }))

  // A request can start the deliveries before `start` does.
  await webhooks.syncNow()
  await webhooks.stop()

  expect(await state()).toMatchObject({ state: 'paused' })
  expect(delivered).toEqual([])
})

it('does not deliver a cached event that a restore of the server has lost', async () => {
  const [original, restored] = [createMemoryStore(), createMemoryStore()]
  let followed = original
  const detectRestore = async (): Promise<void> => {
    followed = restored
    restored.invalidation.invalidate('all')
  }
  const store: EventStore = {
    ...restored,
    follow: (options) => followed.follow(options),
    logReplacements: { count: 0, check: detectRestore },
  }
  const { feed, webhooks, delivered, stop } = await createFixture(store, () => 204)
  onTestFinished(stop)
  await appendEvents(original, 'room-a', buildEvent('OwnerChanged', { id: ids[0]! }))
  const start = await feed.locate('start')
  assert(start.ok)
  const request = { from: start.place, filter: {}, limit: 1, maxChars: Infinity, waitMs: 0, signal: new AbortController().signal }
  await expect.poll(async () => (await feed.readPage(request)).events).toHaveLength(1)
  await appendEvents(restored, 'room-b', buildEvent('OwnerChanged', { id: ids[1]!, data: { roomId: 'b', to: 'bob' } }))

  await webhooks.syncNow()

  await expect.poll(() => delivered).toEqual([ids[1]])
})

it('warns once while the log cannot be checked for new webhooks, and again after the next failure', async () => {
  const denial = new StoreUnavailableError('The user must be able to read $all')
  const readStreamsVersion = vi.fn<() => Promise<number>>().mockRejectedValue(denial)
  const { consumers, webhooks, messages, stop } = await createFixture({ ...createMemoryStore(), readStreamsVersion }, () => 204)
  onTestFinished(stop)
  vi.spyOn(consumers, 'list').mockResolvedValue([])
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
  onTestFinished(() => void vi.useRealTimers())

  webhooks.start()
  await vi.advanceTimersByTimeAsync(10_000)
  expect(messages).toHaveLength(1)

  readStreamsVersion.mockResolvedValueOnce(1)
  await vi.advanceTimersByTimeAsync(10_000)
  expect(messages).toHaveLength(2)
})

describe('the progress of a webhook under steady traffic', () => {
  const eventCount = 200
  const deliverOneByOne = async () => {
    const store = createMemoryStore()
    const fixture = await createFixture(store, () => 204)
    onTestFinished(fixture.stop)
    await fixture.webhooks.syncNow()
    for (let count = 1; count <= eventCount; count += 1) {
      await appendEvents(store, 'room-a', buildEvent('OwnerChanged', { id: randomUUID() }))
      await expect.poll(() => fixture.delivered.length, { interval: 1 }).toBe(count)
    }
    const readLag = async () => {
      const { place } = await fixture.feed.locate((await fixture.consumers.find('one'))!.progress.acked)
      return (await Array.fromAsync(store.readAll({ after: place.position, prefixes: ['room-'] }))).length
    }
    return { ...fixture, store, readLag }
  }

  it('is saved in intervals, and completely at a stop', async () => {
    const { store, stop, readLag } = await deliverOneByOne()
    await stop()

    expect(await readLag()).toBe(0)
    expect((await Array.fromAsync(store.readStream('webhook-one'))).length).toBeLessThanOrEqual(eventCount / 10)
  })

  it('is saved once the traffic ends', async () => {
    await expect.poll((await deliverOneByOne()).readLag).toBe(0)
  })

  it('is saved before a change, which would otherwise repeat deliveries', async () => {
    const { consumers, readLag } = await deliverOneByOne()
    await updateDeliveryState(consumers, 'one', (state) => ({ ...state }))

    expect(await readLag()).toBe(0)
  })
})
