import { randomUUID } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { AggregateStore, type EventStore } from '../../src/index.js'
import { evolve, withReadLog, type Sum } from './aggregate-fixture.js'
import { createMemoryStore } from '../support/memory-store.js'
import { appendOk, numberedEvent } from '../support/store-fixture.js'

describe('a compacted state', () => {
  interface CompactedSum extends Sum {
    /** The number of IDs that compaction has removed. */
    readonly dropped: number
  }
  class FullStateRequiredError extends Error {}
  const initialSum: CompactedSum = { total: 0, ids: [], dropped: 0 }
  const compaction = {
    compact: ({ ids, dropped, total }: CompactedSum): CompactedSum => ({
      total,
      ids: ids.slice(-2),
      dropped: dropped + Math.max(0, ids.length - 2),
    }),
    isCompacted: ({ dropped }: CompactedSum) => dropped > 0,
    needsFullState: (error: unknown) => error instanceof FullStateRequiredError,
  }
  /** Adds 1 unless the ID is already in the stream. Checking that requires the full state. */
  const addOnce = (id: string) => (state: CompactedSum) => {
    if (state.ids.includes(id)) {
      return { events: [], result: 'known' }
    }
    if (state.dropped > 0) {
      throw new FullStateRequiredError()
    }
    return { events: [numberedEvent(1, { id })], result: 'new' }
  }
  const createAggregateStore = (store: EventStore, overrides: object = {}) =>
    new AggregateStore<CompactedSum>({
      store,
      initialState: () => initialSum,
      evolve: (state, events) => ({ ...evolve(state, events), dropped: state.dropped }),
      compaction: { ...compaction, ...overrides },
    })
  const ids = Array.from({ length: 6 }, () => randomUUID())
  const createFilledStore = async (): Promise<EventStore> => {
    const store = createMemoryStore()
    for (const id of ids) {
      await appendOk(store, 's', [numberedEvent(1, { id })], 'any')
    }
    return store
  }

  it('is replaced by the full state when a command needs history that compaction removed', async () => {
    const handler = createAggregateStore(await createFilledStore())
    expect((await handler.load('s')).state).toMatchObject({ total: 6, dropped: 0 })
    expect((await handler.load('s')).state).toMatchObject({ total: 6, dropped: 4 })
    expect(await handler.handle('s', addOnce(ids[0]!))).toMatchObject({ result: 'known', appended: [], state: { ids } })
    expect(await handler.handle('s', addOnce(randomUUID()))).toMatchObject({ result: 'new', state: { total: 7 } })
  })

  it('is used without reading the whole stream if beforeFullLoad finds the missing information', async () => {
    const { store, readRevisions } = withReadLog(await createFilledStore())
    const handler = createAggregateStore(store)
    await handler.load('s')
    readRevisions.length = 0
    let isKnown = false
    const decide = (state: CompactedSum) => (isKnown ? { events: [], result: 'learnt' } : addOnce(ids[0]!)(state))
    expect(await handler.handle('s', decide, { beforeFullLoad: async () => (isKnown = true) })).toMatchObject({ result: 'learnt' })
    expect(readRevisions).toEqual([])
  })

  it('is loaded from a snapshot, or rebuilt from the stream if the snapshot is newer than the stream', async () => {
    const { store, readRevisions } = withReadLog(await createFilledStore())
    const snapshotAt = (revision: number) => () => ({
      state: { total: revision + 1, ids: [], dropped: revision + 1 },
      revision,
      position: 0n,
    })
    expect(await createAggregateStore(store, { loadSnapshot: snapshotAt(3) }).loadFull('s')).toMatchObject({
      state: { total: 6, dropped: 0 },
    })
    readRevisions.length = 0
    expect(await createAggregateStore(store, { loadSnapshot: snapshotAt(3) }).load('s')).toMatchObject({ state: { total: 6 }, revision: 5 })
    expect(readRevisions).toEqual([4, 5])
    const add = ({ total }: CompactedSum) => ({ events: [numberedEvent(1)], result: total })
    expect(await createAggregateStore(store, { loadSnapshot: snapshotAt(40) }).handle('s', add)).toMatchObject({ result: 6, revision: 6 })
  })

  it('is not returned by loadFull, even after the cache is invalidated and reloaded from a snapshot', async () => {
    const store = createMemoryStore()
    for (const id of ids.slice(0, 2)) {
      await appendOk(store, 's', [numberedEvent(1, { id })], 'any')
    }
    let hasSnapshot = false
    const handler = new AggregateStore<CompactedSum>({
      store,
      initialState: () => initialSum,
      evolve: (state, events) => ({ ...evolve(state, events), dropped: state.dropped }),
      compaction: {
        ...compaction,
        loadSnapshot: () => (!hasSnapshot ? undefined : { state: { total: 1, ids: [], dropped: 1 }, revision: 0, position: 0n }),
      },
    })
    await handler.load('s')
    hasSnapshot = true
    store.invalidation.invalidate(['s'])
    expect((await handler.loadFull('s')).state).toEqual({ total: 2, ids: ids.slice(0, 2), dropped: 0 })
  })
})
