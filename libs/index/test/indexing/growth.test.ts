import { randomUUID } from 'node:crypto'
import { StatementSync } from 'node:sqlite'
import { describe, expect, it, vi } from 'vitest'
import { createReadModelFile } from '#index/projectors'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createIndexer } from '../../src/indexing/indexer.js'
import { perRoomTables, roomIndexSchema } from '../../src/schema/schema.js'
import { getPageItems, startTestIndex, waitUntilCaughtUp } from '../support/open.js'
import { created, record, roomEvent } from '../support/room-events.js'

/** Creates a store with one room that is reused for many broadcasts, each with one seat. */
const createReusedRoom = async (broadcasts: number) => {
  const store = createMemoryStore()
  for (let n = 0; n < broadcasts; n += 1) {
    const start = n * 10_000
    await record(store, 'show', roomEvent(created('show', 'anna'), start))
    const { metadata } = roomEvent(created('show', 'anna'), start + 1)
    const data = { roomId: 'show', seats: [{ index: 0, account: 'anna' }] }
    await store.append('onAir-show', [{ id: randomUUID(), type: 'SeatsChanged', data, metadata }], 'any')
    await record(store, 'show', roomEvent({ type: 'RoomDestroyed', data: { roomId: 'show', cause: 'DestroyByUser' } }, start + 5_000))
  }
  return store
}

const buildIndex = async (store) => {
  const db = createReadModelFile(':memory:', roomIndexSchema)
  const indexer = createIndexer(db, { store, file: ':memory:' })
  for await (const event of store.readAll()) {
    await indexer.writeBatch([event])
  }
  return { db, indexer }
}

describe('the room index of an old ledger', () => {
  it('writes each broadcast at most twice during a rebuild', async () => {
    const store = await createReusedRoom(40)
    using run = vi.spyOn(StatementSync.prototype, 'run')
    const { db } = await buildIndex(store)
    expect(run.mock.contexts.filter(({ sourceSQL }) => sourceSQL.includes('INTO broadcasts ')).length).toBeLessThanOrEqual(80)
    expect(db.prepare('SELECT count(on_air) AS count FROM broadcast_figures').get()).toEqual({ count: 40 })
  })

  it('does not grow when a room is rewritten repeatedly', async () => {
    const { db, indexer } = await buildIndex(await createReusedRoom(5))
    const store = createMemoryStore()
    await record(store, 'other', roomEvent(created('other', 'ben'), 0))
    await indexer.writeBatch(await Array.fromAsync(store.readAll(), (event) => ({ ...event, position: 100n })))
    await indexer.rewrite({ streams: ['room-show', 'onAir-show'], ids: [] })
    await indexer.rewrite({ streams: ['room-show'], ids: [] })
    expect(db.prepare('SELECT count(*) AS rows, count(on_air) AS onAir FROM broadcast_figures').get()).toEqual({ rows: 6, onAir: 5 })
  })

  it('removes a room without scanning a table', () => {
    const db = createReadModelFile(':memory:', roomIndexSchema)
    const steps = perRoomTables.flatMap((table) => db.prepare(`EXPLAIN QUERY PLAN DELETE FROM ${table} WHERE room_id = 'a'`).all())
    expect(steps.filter(({ detail }) => detail.startsWith('SCAN'))).toEqual([])
  })

  it('leaves no row of a removed room', async () => {
    const { db, indexer } = await buildIndex(await createReusedRoom(2))
    indexer.remove!(['room-show', 'onAir-show'])
    const tables = db.prepare("SELECT t.name FROM pragma_table_list t, pragma_table_info(t.name) c WHERE c.name = 'room_id'").all()
    expect(tables).toContainEqual({ name: 'named_owners' })
    expect(tables.filter(({ name }) => db.prepare(`SELECT 1 FROM ${name} WHERE room_id = 'show'`).get())).toEqual([])
  })

  it('keeps listing a room while it is reindexed, and then invalidates only that room', async () => {
    const store = await createReusedRoom(2)
    const roomIndex = await startTestIndex(store)
    await waitUntilCaughtUp(roomIndex)
    const { readStream } = store
    const counts: number[] = []
    store.readStream = (...args) => {
      counts.push(getPageItems(roomIndex.listBroadcasts({ limit: 9 })).length)
      return readStream(...args)
    }
    const onInvalidated = vi.fn<() => void>()
    store.invalidation.subscribe(onInvalidated)
    await roomIndex.rewrite({ streams: ['room-show'], ids: [] })
    expect(counts).toEqual([2])
    expect(onInvalidated.mock.calls).toEqual([[['room-show']]])
  })
})
