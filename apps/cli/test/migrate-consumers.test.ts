import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ledgerStreamName, type EventStore } from '#store'
import { openEsdbStoreWithoutProjections } from '#store/eventstoredb'
import { openSqliteEventStore } from '#store/sqlite'
import { createConsumerStore, createFeed } from '#feed'
import { buildEvent, appendEvents } from '../../../libs/feed/test/fixtures.js'
import { startDouble } from '../../../test/double/index.js'
import { migrateLog } from '../src/migrate/migrate-log.js'
import { withoutProgress } from './migrate-fixture.js'
import { withRawView } from '../../../test/support/fixtures/raw-view.js'

const openFeed = (store: EventStore) => {
  const feed = createFeed({ store })
  const consumers = createConsumerStore({ store, locate: feed.locate, now: () => '2026-03-26T17:29:16.000Z' })
  return {
    feed,
    consumers,
    /** Reads a consumer's pending events and acknowledges the given number of them. */
    read: async (name: string, acknowledgeCount: number): Promise<string[]> => {
      const { registration, progress } = (await consumers.find(name))!
      const from = await feed.locate(progress.acked)
      if (!from.ok) {
        throw new Error(from.problem)
      }
      const { types } = registration
      const page = await feed.readPage({ from: from.place, filter: { types }, limit: 100, waitMs: 0, signal: new AbortController().signal })
      await consumers.markDelivered(name, page.place)
      const events = page.events.map((text) => JSON.parse(text) as { id: string; cursor: string })
      const lastAcknowledged = await feed.locate(events[acknowledgeCount - 1]?.cursor ?? progress.acked)
      if (lastAcknowledged.ok) {
        await consumers.acknowledge(name, lastAcknowledged.place)
      }
      return events.map(({ id }) => id)
    },
  }
}

it('preserves feed consumers and their read positions when migrating from SQLite to EventStoreDB', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-'))
  const double = await startDouble()
  const sqliteStore = withRawView(await openSqliteEventStore(join(directory, 'ledger.db')))
  const server = withRawView(await openEsdbStoreWithoutProjections({ connectionString: double.url }))
  const before = openFeed(sqliteStore)
  await appendEvents(sqliteStore, ledgerStreamName, buildEvent('LedgerBegun'))
  for (const n of [1, 2, 3, 4, 5, 6]) {
    await appendEvents(sqliteStore, `room-${n % 2}`, buildEvent(n % 3 === 0 ? 'RoomUpdated' : 'OwnerChanged'))
  }
  const consumerOptions = { from: 'start', cursor: 'start', types: undefined, createdBy: 'me' }
  await before.consumers.register({ ...consumerOptions, name: 'removed' })
  await before.consumers.register({ ...consumerOptions, name: 'all' })
  await before.consumers.register({ ...consumerOptions, name: 'some', types: ['RoomUpdated'] })
  await before.consumers.remove('removed', 'me')
  const allEventIds = await before.read('all', 4)
  const filteredEventIds = await before.read('some', 1)
  await appendEvents(server, 'unrelated', buildEvent('Noted'))

  expect(await migrateLog(sqliteStore, server, withoutProgress)).toMatchObject({ difference: undefined })
  const after = openFeed(server)
  // Each store has its own log positions.
  const atAnyPosition = (registration: object) => ({
    ...registration,
    createdAtPosition: expect.any(BigInt),
    changedAtPosition: expect.any(BigInt),
  })
  expect(await after.consumers.list()).toEqual((await before.consumers.list()).map(atAnyPosition))
  for (const name of ['all', 'some']) {
    const consumer = (await before.consumers.find(name))!
    expect(await after.consumers.find(name)).toEqual({
      ...consumer,
      registration: atAnyPosition(consumer.registration),
    })
  }
  expect(await after.read('all', 0)).toEqual(allEventIds.slice(4))
  expect(await after.read('some', 0)).toEqual(filteredEventIds.slice(1))
  expect([allEventIds.length, filteredEventIds.length]).toEqual([6, 2])

  for (const { feed } of [before, after]) {
    feed.stop()
  }
  await Promise.all([sqliteStore.close(), server.close()])
  await double.close()
  await rm(directory, { recursive: true })
})
