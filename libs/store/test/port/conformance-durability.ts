import { describe, expect, it } from 'vitest'
import { StoreUnavailableError } from '../../src/index.js'
import {
  appendOk,
  collect,
  numberedEvent,
  numberedEvents,
  createUniqueCategory,
  expectWithin,
  type StoreUnderTest,
  flattenBatches,
} from '../support/store-fixture.js'

export const describeDurabilityConformance = (makeStore: () => Promise<StoreUnderTest>): void => {
  describe('assertWritable', () => {
    it('can be called repeatedly without growing the log, and fails once the store is closed', async () => {
      const { store, reopen, close } = await makeStore()
      await store.assertWritable()
      const reopenedStore = reopen ? await reopen() : store
      const before = await reopenedStore.head()
      for (let attempt = 0; attempt < 3; attempt += 1) {
        await reopenedStore.assertWritable()
      }
      expect(await collect(reopenedStore.readAll({ after: before }))).toEqual([])
      await reopenedStore.close()
      await expect(reopenedStore.assertWritable()).rejects.toThrow(StoreUnavailableError)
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
      const reopenedStore = await reopen()
      expect(await collect(reopenedStore.readAll({ prefixes: [category] }))).toEqual(before)
      expect(await reopenedStore.append(`${category}-1`, events, 'noStream')).toMatchObject({
        ok: true,
        revision: 2,
        position: first.position,
      })
      const next = await appendOk(reopenedStore, `${category}-1`, [numberedEvent()], 2)
      expect(next.position).toBeGreaterThan(first.position)
      await close()
    })

    it('ends subscriptions without an error, and rejects later calls', async () => {
      const { store, close } = await makeStore()
      const subscription = flattenBatches(store.follow({ prefixes: [`${createUniqueCategory()}-`] }))[Symbol.asyncIterator]()
      await expectWithin('caught up', subscription.next())
      const waitingSubscription = collect({ [Symbol.asyncIterator]: () => subscription })
      const busySubscription = store.follow()[Symbol.asyncIterator]()
      await expectWithin('the first batch', busySubscription.next())
      await store.close()
      await expectWithin('the end of the waiting subscription', waitingSubscription)
      expect(await expectWithin('the end of the busy subscription', busySubscription.next())).toMatchObject({ done: true })
      await expect(store.append(`${createUniqueCategory()}-1`, [numberedEvent()], 'any')).rejects.toThrow(StoreUnavailableError)
      await expect(collect(store.readStream(`${createUniqueCategory()}-1`))).rejects.toThrow(StoreUnavailableError)
      await close()
    })
  })
}
