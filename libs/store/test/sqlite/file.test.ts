import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it, onTestFinished } from 'vitest'
import { appendOk, numberedEvent, numberedEvents } from '../support/store-fixture.js'
import { openSqliteEventStore } from '../../src/sqlite/index.js'
import { openStoreFile } from '../../src/sqlite/open-file.js'
import { createDirectoryForTest } from './temporary-directory.js'

const openForTest = async () => {
  const directory = createDirectoryForTest()
  const path = join(directory, 'store.db')
  const store = await openSqliteEventStore(path)
  onTestFinished(() => store.close())
  return { directory, path, store }
}

describe('the SQLite store', () => {
  it('stores one row per event, which an ordinary SQLite client can read while the store is open', async () => {
    const { path, store } = await openForTest()
    const metadata = { occurredAt: '2026-03-26T17:29:16.000Z', recordedAt: '2026-03-26T17:29:17.123Z', source: 'callback' }
    const ownerChange = numberedEvent(0, { type: 'OwnerChanged', data: { roomId: 'räume/1', to: 'bob' }, metadata })
    await appendOk(store, 'room-räume/1', [numberedEvent(), ownerChange])
    using db = new DatabaseSync(path, { readOnly: true })
    expect(db.prepare('SELECT * FROM events WHERE position = 2').get()).toEqual({
      position: 2,
      stream: 'room-räume/1',
      revision: 1,
      id: ownerChange.id,
      type: 'OwnerChanged',
      occurred_at: '2026-03-26T17:29:16.000Z',
      recorded_at: '2026-03-26T17:29:17.123Z',
      data: '{"roomId":"räume/1","to":"bob"}',
      metadata: JSON.stringify(metadata),
      checksum: expect.any(Number),
    })
    await appendOk(store, 'room-räume/1', [numberedEvent()])
    expect(db.prepare('SELECT count(*) AS n FROM events').get()).toEqual({ n: 3 })
  })

  it("flushes through the drive's cache, which macOS does only on request", async () => {
    const file = await openStoreFile(join(createDirectoryForTest(), 'store.db'))
    onTestFinished(() => file.close(true))

    expect(file.db.prepare('PRAGMA fullfsync').get()).toEqual({ fullfsync: 1 })
  })

  it('leaves only the database, head file, lock file, and shutdown marker after closing', async () => {
    const { directory, store } = await openForTest()
    await appendOk(store, 'room-1', numberedEvents(10))
    await store.close()
    expect(readdirSync(directory).toSorted()).toEqual(['store.db', 'store.db-head', 'store.db-lock', 'store.db-seal'])
  })

  it('assigns consecutive log positions, even across failed appends and a restart', async () => {
    const { path, store } = await openForTest()
    const unserializableEvent = numberedEvent(0, { data: { n: 1n } as never })
    await Promise.allSettled([
      store.append('room-1', numberedEvents(3), 'noStream'),
      store.append('room-1', numberedEvents(3), 'noStream'),
      store.append('room-2', [unserializableEvent], 'any'),
      store.append('room-2', numberedEvents(2), 'any'),
    ])
    await store.close()
    const reopenedStore = await openSqliteEventStore(path)
    onTestFinished(() => reopenedStore.close())
    await appendOk(reopenedStore, 'room-3', [numberedEvent()])
    const positions: bigint[] = []
    for await (const { position } of reopenedStore.readAll()) {
      positions.push(position)
    }
    expect(positions).toEqual([1n, 2n, 3n, 4n, 5n, 6n])
  })

  it('writes pending appends before it closes', async () => {
    const { path, store } = await openForTest()
    const appends = Promise.all([1, 2, 3].map((n) => store.append(`room-${n}`, [numberedEvent(n)], 'noStream')))
    await store.close()
    expect((await appends).every(({ ok }) => ok)).toBe(true)
    const reopenedStore = await openSqliteEventStore(path)
    onTestFinished(() => reopenedStore.close())
    expect(await reopenedStore.head()).toBe(3n)
  })
})
