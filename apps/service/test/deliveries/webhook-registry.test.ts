import { expect, it, onTestFinished, vi } from 'vitest'
import { createConsumerStore, createFeed } from '#feed'
import { getDeliveryState, toCustomHeaders, updateDeliveryState, webhookStreamNames } from '#feed/deliveries'
import { createClock } from '#store'
import { createMemoryStore } from '../../../../libs/store/test/support/memory-store.js'
import { WebhookRegistry } from '../../src/deliveries/webhook-registry.service.js'

const url = 'https://example.com/events'
const requester = { kind: 'apiKey', id: 'analytics' }

it.each([
  ['a move', (registry) => registry.move('one', `${url}/moved`, undefined, requester)],
  ['a change of headers', (registry) => registry.replaceHeaders('one', toCustomHeaders({ Authorization: 'new' }, url), requester)],
])('forgets a pause that the former target asks for during %s', async (_, change) => {
  const store = createMemoryStore()
  const feed = createFeed({ store })
  onTestFinished(() => feed.stop())
  const consumers = createConsumerStore({ store, locate: feed.locate, now: createClock().timestamp, streams: webhookStreamNames })
  const push = { secrets: [], state: 'active' }
  await consumers.register({ name: 'one', from: 'start', cursor: 'start', types: undefined, createdBy: requester, target: { url }, push })
  const { updatePushSettings } = consumers
  vi.spyOn(consumers, 'updatePushSettings').mockImplementation(async (...args) => {
    await updateDeliveryState(consumers, 'one', (state) => ({ ...state, restsUntil: '2999-01-01T00:00:00.000Z' }))
    return updatePushSettings(...args)
  })

  await change(new WebhookRegistry(feed, consumers, undefined, store))

  expect(getDeliveryState((await consumers.find('one'))!)).not.toHaveProperty('restsUntil')
})
