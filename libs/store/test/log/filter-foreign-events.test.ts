import { describe, expect, it } from 'vitest'
import { appendPastForeignEvents, filterForeignEvents, type RecordedEvent } from '../../src/index.js'
import { addOne, createSumStore } from '../aggregates/aggregate-fixture.js'
import { createMemoryStore } from '../support/memory-store.js'
import { appendOk, numberedEvent } from '../support/store-fixture.js'

const revisions = [0, 1, 2, 3, 4]
const readRevisions = (events: AsyncIterable<RecordedEvent>) => Array.fromAsync(events, ({ revision }) => revision)

/** Yields a store for every way to mix own and foreign events in one stream. */
async function* createEveryMix() {
  for (let mask = 0; mask < 2 ** revisions.length; mask += 1) {
    const isOwn = (revision: number): boolean => (mask & (1 << revision)) === 0
    const store = filterForeignEvents(createMemoryStore(), ({ revision }) => (isOwn(revision) ? undefined : 'not ours'))
    await appendOk(
      store,
      's',
      revisions.map(() => numberedEvent(1)),
    )
    yield { store, own: revisions.filter(isOwn) }
  }
}

describe('the store boundary', () => {
  it('leaves foreign events out of every read, and does not count them toward a limit', async () => {
    for await (const { store, own } of createEveryMix()) {
      for (const limit of [0, 1, 2, undefined]) {
        expect(await readRevisions(store.readAll({ limit }))).toEqual(own.slice(0, limit))
        expect(await readRevisions(store.readStream('s', { limit }))).toEqual(own.slice(0, limit))
      }
      const { value: batch } = await store.follow()[Symbol.asyncIterator]().next()
      expect(batch.events).toHaveLength(own.length)
    }
  })

  it('returns and marks foreign events on request', async () => {
    for await (const { store, own } of createEveryMix()) {
      const events = await Array.fromAsync(store.raw.readAll())
      expect(events.map(({ foreign }) => foreign === undefined)).toEqual(revisions.map((revision) => own.includes(revision)))
    }
  })

  it("appends at the stream's true revision", async () => {
    for await (const { store, own } of createEveryMix()) {
      expect(await createSumStore(store).handle('s', addOne())).toMatchObject({ result: own.length, revision: 5 })
    }
    for await (const { store, own } of createEveryMix()) {
      expect(await appendPastForeignEvents(store, 's', [numberedEvent(1)], own.at(-1) ?? -1)).toMatchObject({ ok: true, revision: 5 })
    }
  })
})
