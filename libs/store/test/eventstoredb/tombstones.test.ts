import { ANY, EventStoreDBClient } from '@eventstore/db-client'
import { describe, expect, it, onTestFinished } from 'vitest'
import { maxEventsPerBatch } from '../../src/eventstoredb/shared-reads.js'
import { appendOk, collect, numberedEvent, getEventNumbers, createUniqueCategory } from '../store-fixture.js'
import { esdbTestServers } from './test-servers.js'
import { useEsdbDoubles } from './support.js'

/** A hard deletion leaves a mark in the log. It is no event, but the server counts it against the limit of a reading. */
describe.each(esdbTestServers)('streams that were deleted for good on $name', (engine) => {
  const server = engine.use()
  const { store: openStore } = useEsdbDoubles()

  /** Event 0, and after it so many marks. */
  const givenMarks = async (count: number) => {
    const store = await openStore(server)
    const prefix = `${createUniqueCategory()}-`
    const { position } = await appendOk(store, `${prefix}kept`, [numberedEvent(0)])
    const admin = EventStoreDBClient.connectionString(server.url)
    onTestFinished(() => admin.dispose())
    for (let n = 0; n < count; n += 1) {
      await admin.tombstoneStream(`${prefix}${n}`, { expectedRevision: ANY })
    }
    return { store, prefix, position }
  }

  it.each([1, 2, 60])('given %i marks at the end of the log, then the events before them are its head, and are read', async (count) => {
    const { store, prefix, position } = await givenMarks(count)
    expect(await store.head()).toBeGreaterThanOrEqual(position)
    expect(await store.last([prefix])).toMatchObject({ position })
    expect(await store.last([`${prefix}k`])).toMatchObject({ position })
    expect(getEventNumbers(await collect(store.readAll({ prefixes: [prefix] })))).toEqual([0])
  })

  it('given marks between events, when some are asked for, then so many come', async () => {
    const { store, prefix, position } = await givenMarks(5)
    await appendOk(store, `${prefix}kept`, [numberedEvent(1), numberedEvent(2), numberedEvent(3)])
    expect(getEventNumbers(await collect(store.readAll({ prefixes: [prefix], limit: 3 })))).toEqual([0, 1, 2])
    expect(getEventNumbers(await collect(store.readAll({ after: position, prefixes: [prefix], limit: 1 })))).toEqual([1])
  })

  it('given more marks in a row than one reading takes, then a follower learns of each, and of the events behind them', async () => {
    const count = maxEventsPerBatch + 10
    const { store, prefix, position } = await givenMarks(count)
    await appendOk(store, `${prefix}kept`, [numberedEvent(1)])
    const numbers: unknown[] = []
    const gone = new Set<string>()
    for await (const { events, deleted = [], caughtUp } of store.follow({ after: position, prefixes: [prefix] })) {
      numbers.push(...getEventNumbers(events))
      for (const stream of deleted) {
        gone.add(stream)
      }
      if (caughtUp) {
        break
      }
    }
    expect({ numbers, gone: gone.size }).toEqual({ numbers: [1], gone: count })
  })
})
