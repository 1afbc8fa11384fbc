import { setImmediate } from 'node:timers/promises'
import { ANY, EventStoreDBClient } from '@eventstore/db-client'
import { describe, expect, it, onTestFinished } from 'vitest'
import { maxEventsPerBatch } from '../../../src/eventstoredb/reading/shared-reads.js'
import { appendOk, collect, numberedEvent, getEventNumbers, createUniqueCategory } from '../../support/store-fixture.js'
import { esdbTestServers } from '../test-servers.js'
import { useEsdbDoubles } from '../support.js'

/** A hard delete leaves a tombstone in the log. The store hides it, but the server counts it against a read's limit. */
describe.each(esdbTestServers)('reading a log with permanently deleted streams on $name', (engine) => {
  const server = engine.use()
  const { openStore } = useEsdbDoubles()

  /** Writes one event, followed by `count` tombstones. */
  const writeTombstones = async (count: number) => {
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

  it.each([1, 2, 60])('finds and reads the last event when it is followed by %i tombstones', async (count) => {
    const { store, prefix, position } = await writeTombstones(count)
    expect(await store.head()).toBeGreaterThanOrEqual(position)
    expect(await store.last([prefix])).toMatchObject({ position })
    expect(await store.last([`${prefix}k`])).toMatchObject({ position })
    expect(getEventNumbers(await collect(store.readAll({ prefixes: [prefix] })))).toEqual([0])
  })

  it('still knows of a deletion while another read of the stream is in flight', async () => {
    const { store, prefix } = await writeTombstones(1)
    const readRepeatedly = async (): Promise<boolean[]> => {
      const results: boolean[] = []
      for (let count = 0; count < 5; count += 1) {
        await collect(store.readStream(`${prefix}0`))
        const nextRead = collect(store.readStream(`${prefix}0`))
        await setImmediate()
        results.push(store.isDeleted(`${prefix}0`))
        await nextRead
      }
      return results
    }

    expect((await Promise.all([readRepeatedly(), readRepeatedly(), readRepeatedly()])).flat()).not.toContain(false)
  })

  it('does not count tombstones against the limit of a read', async () => {
    const { store, prefix, position } = await writeTombstones(5)
    await appendOk(store, `${prefix}kept`, [numberedEvent(1), numberedEvent(2), numberedEvent(3)])
    expect(getEventNumbers(await collect(store.readAll({ prefixes: [prefix], limit: 3 })))).toEqual([0, 1, 2])
    expect(getEventNumbers(await collect(store.readAll({ after: position, prefixes: [prefix], limit: 1 })))).toEqual([1])
  })

  it('delivers all deletions and later events to a subscriber when the tombstones span several batches', async () => {
    const count = maxEventsPerBatch + 10
    const { store, prefix, position } = await writeTombstones(count)
    await appendOk(store, `${prefix}kept`, [numberedEvent(1)])
    const numbers: unknown[] = []
    const deletedStreams = new Set<string>()
    for await (const { events, deleted = [], caughtUp } of store.follow({ after: position, prefixes: [prefix] })) {
      numbers.push(...getEventNumbers(events))
      for (const stream of deleted) {
        deletedStreams.add(stream)
      }
      if (caughtUp) {
        break
      }
    }
    expect({ numbers, gone: deletedStreams.size }).toEqual({ numbers: [1], gone: count })
  })
})
