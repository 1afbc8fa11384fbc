import { describe, expect, it } from 'vitest'
import { StoreUnavailableError } from '#store'
import { appendOk, numberedEvent } from '../store-fixture.js'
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
