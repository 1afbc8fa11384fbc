import { EventStoreDBClient } from '@eventstore/db-client'
import { describe, expect, it, onTestFinished } from 'vitest'
import { StoreUnavailableError } from '#store'
import { appendOk, numberedEvent } from '../support/store-fixture.js'
import { useEsdbDoubles } from './support.js'

const { start, openStore } = useEsdbDoubles()

describe('assertWritable on EventStoreDB', () => {
  it.each(['denied', 'unavailable'] as const)(
    'fails while appends are %s, succeeds afterward, and stores at most one test event across repeated calls',
    async (kind) => {
      const double = await start()
      const store = await openStore(double, { retryForMs: 100 })
      double.faults.always({ on: 'append', kind })
      expect(await store.head()).toBeTypeOf('bigint')
      await expect(store.assertWritable()).rejects.toThrow(StoreUnavailableError)
      double.faults.clear()
      for (let attempt = 0; attempt < 3; attempt += 1) {
        await store.assertWritable()
      }
      expect(double.log.stream('writeCheck')).toHaveLength(1)
    },
  )

  it('skips the test write right after a successful append', async () => {
    const double = await start()
    const store = await openStore(double)
    await appendOk(store, 'room-1', [numberedEvent()])
    await store.assertWritable()
    expect(double.log.stream('writeCheck')).toHaveLength(0)
  })
})

describe('confirmLeader on EventStoreDB', () => {
  it('appends one event for many simultaneous calls, and a new event for a later call', async () => {
    const double = await start()
    const store = await openStore(double)

    await Promise.all(Array.from({ length: 50 }, () => store.confirmLeader()))
    expect(double.log.stream('writeCheck')).toHaveLength(1)

    await store.confirmLeader()
    expect(double.log.stream('writeCheck')).toHaveLength(2)
  })

  it('fails while the server cannot commit', async () => {
    const double = await start()
    const store = await openStore(double, { retryForMs: 100 })
    double.faults.always({ on: 'append', kind: 'unavailable' })

    await expect(store.confirmLeader()).rejects.toThrow(StoreUnavailableError)
  })

  it('succeeds if an ACL locks its stream, so that a real loss is still reported', async () => {
    const double = await start()
    const store = await openStore(double)
    double.faults.always({ on: 'append', kind: 'denied' })

    await expect(store.confirmLeader()).resolves.toBeUndefined()
  })

  it('succeeds if its stream was permanently deleted', async () => {
    const double = await start()
    const store = await openStore(double)
    const admin = EventStoreDBClient.connectionString(double.url)
    onTestFinished(() => admin.dispose())
    await admin.tombstoneStream('writeCheck')

    await expect(store.confirmLeader()).resolves.toBeUndefined()
  })
})
