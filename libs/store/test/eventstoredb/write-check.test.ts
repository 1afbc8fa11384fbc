import { describe, expect, it } from 'vitest'
import { StoreUnavailable } from '#store'
import { appendOk, numberedEvent } from '../store-fixture.js'
import { useEsdbDoubles } from './support.js'

const { start, store: openStore } = useEsdbDoubles()

describe('the question whether the server can be written', () => {
  it.each(['denied', 'unavailable'] as const)(
    'given a server that can be read and answers each append with %s, then the answer is no; afterwards it is yes, and one event is left',
    async (kind) => {
      const double = await start()
      const store = await openStore(double, { patience: 100 })
      double.faults.always({ on: 'append', kind })
      expect(await store.head()).toBeTypeOf('bigint')
      await expect(store.assertWritable()).rejects.toThrow(StoreUnavailable)
      double.faults.clear()
      for (let times = 0; times < 3; times += 1) {
        await store.assertWritable()
      }
      expect(double.log.stream('writeCheck')).toHaveLength(1)
    },
  )

  it('given an append that has just gone well, then none is made for it', async () => {
    const double = await start()
    const store = await openStore(double)
    await appendOk(store, 'room-1', [numberedEvent()])
    await store.assertWritable()
    expect(double.log.stream('writeCheck')).toHaveLength(0)
  })
})
