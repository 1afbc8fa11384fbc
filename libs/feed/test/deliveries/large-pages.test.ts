import { expect, it, onTestFinished } from 'vitest'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { callbackStartCursor, createCallbackSource } from '../../src/deliveries/forwarding/callback-source.js'
import { createFeedSource } from '../../src/deliveries/webhooks/feed-source.js'
import { createFeed } from '../../src/feed.js'
import { appendEvents, buildEvent } from '../fixtures.js'

const largeValue = 'x'.repeat(256 * 1024)

const createSources = async () => {
  const store = createMemoryStore()
  for (let count = 0; count < 10; count += 1) {
    const event = buildEvent('RoomMetadataSet', { data: { roomId: 'a', entries: { key: largeValue } } })
    const callback = { command: 'SetMetadata', body: largeValue, request: { query: '', headers: {} } }
    await appendEvents(store, 'room-a', { ...event, metadata: { ...event.metadata, callback } })
  }
  const feed = createFeed({ store })
  onTestFinished(feed.stop)
  return {
    webhook: { source: createFeedSource(feed, {}), start: 'start' },
    forwarding: { source: createCallbackSource({ store, since: feed.locateTime, prefixes: ['room-'] }), start: callbackStartCursor },
  }
}

it.each([
  ['webhook', undefined],
  ['webhook', 'room-a'],
  ['forwarding', undefined],
  ['forwarding', 'room-a'],
])('ends a %s page of large events early, and continues after it (lane: %s)', async (kind, lane) => {
  const { source, start } = (await createSources())[kind]
  let after = start
  const readRevisions = async () => {
    const { items, cursor } = await source.read({ after, lane, limit: 500, waitMs: 0, signal: new AbortController().signal })
    after = cursor
    return items.map(({ revision }) => revision)
  }

  expect(await Array.fromAsync({ length: 4 }, readRevisions)).toEqual([[0, 1, 2, 3], [4, 5, 6, 7], [8, 9], []])
})
