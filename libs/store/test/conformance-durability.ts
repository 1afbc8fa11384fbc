import { describe, expect, it } from 'vitest'
import { StoreUnavailableError } from '../src/index.js'
import {
  appendOk,
  collect,
  numberedEvent,
  numberedEvents,
  createUniqueCategory,
  expectWithin,
  type StoreUnderTest,
  flattenBatches,
} from './store-fixture.js'

export const describeDurabilityConformance = (makeStore: () => Promise<StoreUnderTest>): void => {
  describe('assertWritable', () => {
    it('can be called repeatedly without growing the log, and fails once the store is closed', async () => {
      const { store, reopen, close } = await makeStore()
      await store.assertWritable()
      const again = reopen ? await reopen() : store
      const before = await again.head()
      for (let times = 0; times < 3; times += 1) {
        await again.assertWritable()
      }
      expect(await collect(again.readAll({ after: before }))).toEqual([])
      await again.close()
      await expect(again.assertWritable()).rejects.toThrow(StoreUnavailableError)
      await close()
    })
  })

  describe('closing', () => {
    it('preserves events, positions, and retry detection when the store is reopened', async () => {
      const { store, reopen, close } = await makeStore()
      if (!reopen) {
        return close()
      }
      const category = createUniqueCategory()
      const events = numberedEvents(3)
      const first = await appendOk(store, `${category}-1`, events, 'noStream')
      const before = await collect(store.readAll({ prefixes: [category] }))
      const again = await reopen()
      expect(await collect(again.readAll({ prefixes: [category] }))).toEqual(before)
      expect(await again.append(`${category}-1`, events, 'noStream')).toMatchObject({ ok: true, revision: 2, position: first.position })
      const next = await appendOk(again, `${category}-1`, [numberedEvent()], 2)
      expect(next.position).toBeGreaterThan(first.position)
      await close()
    })

    it('ends subscriptions without an error, and rejects later calls', async () => {
      const { store, close } = await makeStore()
      const subscription = flattenBatches(store.follow({ prefixes: [`${createUniqueCategory()}-`] }))[Symbol.asyncIterator]()
      await expectWithin('caught up', subscription.next())
      const waiting = collect({ [Symbol.asyncIterator]: () => subscription })
      const busy = store.follow()[Symbol.asyncIterator]()
      await expectWithin('the first batch', busy.next())
      await store.close()
      await expectWithin('the end of the waiting subscription', waiting)
      expect(await expectWithin('the end of the busy subscription', busy.next())).toMatchObject({ done: true })
      await expect(store.append(`${createUniqueCategory()}-1`, [numberedEvent()], 'any')).rejects.toThrow(StoreUnavailableError)
      await expect(collect(store.readStream(`${createUniqueCategory()}-1`))).rejects.toThrow(StoreUnavailableError)
      await close()
    })
  })
}
