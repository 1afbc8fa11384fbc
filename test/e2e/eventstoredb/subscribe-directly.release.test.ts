import { afterAll, beforeAll, describe, it } from 'vitest'
import { createEventIdReader, verifyDocumentedConsumer } from '../../support/consumer.js'
import { createWorld, type World } from '../../support/world.js'

describe('the guide to subscribing to EventStoreDB', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld({}, {}, 'eventstoredb')
  })
  afterAll(() => world.close())

  it('has a program that handles all room events in order across kills and restarts, and applies erasures', () =>
    verifyDocumentedConsumer(world, 'read-directly', {
      page: 'docs/how-to/subscribe-to-eventstoredb.md',
      file: 'follow-store.mjs',
      command: process.execPath,
      env: { EVENT_STORE_URL: world.store.url },
      readHandledIds: createEventIdReader('store.db'),
      keepsCopies: true,
    }))
})
