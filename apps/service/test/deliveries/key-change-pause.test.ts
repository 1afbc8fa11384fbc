import { randomUUID } from 'node:crypto'
import { setImmediate as nextRound } from 'node:timers/promises'
import { expect, it, onTestFinished, vi } from 'vitest'
import { createConsumerStore, createFeed } from '#feed'
import { createWebhookDispatcher, generateWebhookSecret, webhookStreamNames } from '#feed/deliveries'
import { createClock } from '#store'
import { appendEvents, buildEvent } from '../../../../libs/feed/test/fixtures.js'
import { createMemoryStore } from '../../../../libs/store/test/support/memory-store.js'
import { collectMessages } from '../../../../test/support/service/test-logger.js'
import { DeliveriesService } from '../../src/deliveries/deliveries.service.js'

/** Starts two webhooks. Both have received the event `first`, but `slow` responds only after `respond` is called. */
const setUp = async () => {
  const store = createMemoryStore()
  const feed = createFeed({ store })
  const consumers = createConsumerStore({ store, locate: feed.locate, now: createClock().timestamp, streams: webhookStreamNames })
  const received: Record<string, string[]> = { fast: [], slow: [] }
  const slowResponse = Promise.withResolvers<void>()
  const webhooks = createWebhookDispatcher({
    store,
    consumers,
    feed,
    post: async (url, headers) => {
      const name = new URL(url).pathname.slice(1)
      received[name]!.push(headers['webhook-id']!)
      await (name === 'slow' ? slowResponse.promise : undefined)
      return { status: 204 }
    },
    continuity: { check: async () => 'intact' },
    readKeyStatus: async () => ({ keys: [], revocations: new Map() }),
    sdkAppId: 1400000000,
    instanceId: undefined,
    logger: collectMessages([]),
  })
  onTestFinished(async () => {
    slowResponse.resolve()
    await webhooks.stop()
    feed.stop()
  })
  for (const name of Object.keys(received)) {
    const push = { secrets: [{ secret: generateWebhookSecret(), until: null }], state: 'active' }
    const target = { url: `https://example.com/${name}` }
    await consumers.register({ name, from: 'start', cursor: 'start', types: undefined, createdBy: null, target, push })
  }
  const appendEvent = async (): Promise<string> => {
    const id = randomUUID()
    await appendEvents(store, 'room-a', buildEvent('OwnerChanged', { id }))
    return id
  }
  const first = await appendEvent()
  await webhooks.syncNow()
  await expect.poll(() => received).toEqual({ fast: [first], slow: [first] })
  const deliveries = new DeliveriesService(webhooks, undefined as never, undefined as never)
  return { deliveries, webhooks, received, first, appendEvent, respond: slowResponse.resolve }
}

it('resumes a webhook once the keys are logged, although another receiver has not responded', async () => {
  const { deliveries, received, first, appendEvent, respond } = await setUp()

  deliveries.pauseWebhooksUntil(Promise.resolve())
  const second = await appendEvent()

  await expect.poll(() => received).toEqual({ fast: [first, second], slow: [first] })
  respond()
  await expect.poll(() => received).toEqual({ fast: [first, second], slow: [first, second] })
})

it('lets an erasure wait for the requests in flight, and keeps the webhooks paused after it until the keys are logged', async () => {
  const { deliveries, webhooks, received, first, appendEvent, respond } = await setUp()
  const keysLogged = Promise.withResolvers<void>()
  const erase = vi.fn<() => Promise<void>>(async () => undefined)

  deliveries.pauseWebhooksUntil(keysLogged.promise)
  const second = await appendEvent()
  const erasure = webhooks.pauseDuring(erase)
  await nextRound()
  expect(erase).not.toHaveBeenCalled()
  respond()
  await erasure
  await nextRound()

  expect(received).toEqual({ fast: [first], slow: [first] })
  keysLogged.resolve()
  await expect.poll(() => received).toEqual({ fast: [first, second], slow: [first, second] })
})
