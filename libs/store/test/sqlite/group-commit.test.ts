import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setImmediate } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { StoreUnavailableError } from '#store'
import { appendOk, collect, numberedEvent, numberedEvents, flattenBatches } from '../support/store-fixture.js'
import { openStoreFile } from '../../src/sqlite/open-file.js'
import { createSqliteEventStore } from '../../src/sqlite/sqlite-event-store.js'
import { createGroupCommit } from '../../src/sqlite/write-log.js'
import { createDirectoryForTest } from './temporary-directory.js'

const openForTest = async () => {
  const path = join(createDirectoryForTest(), 'store.db')
  const file = await openStoreFile(path)
  const store = createSqliteEventStore(file)
  onTestFinished(() => store.close())
  return { path, store, db: file.db }
}
const createLargeEvent = (n: number) => numberedEvent(n, { data: { n, filling: 'x'.repeat(100_000) } })

describe('appends in the same event loop iteration', () => {
  it('succeed or fail independently', async () => {
    const { store, db } = await openForTest()
    db.exec(`CREATE TRIGGER poison BEFORE INSERT ON events WHEN new.type = 'Poison' BEGIN SELECT raise(ABORT, 'poisoned'); END`)
    const repeatedEvent = numberedEvent(1)
    const outcomes = await Promise.allSettled([
      store.append('room-1', [repeatedEvent], 'noStream'),
      store.append('room-1', [numberedEvent(2)], 'noStream'),
      store.append('room-1', [numberedEvent(3)], 0),
      store.append('room-1', [repeatedEvent], 'noStream'),
      store.append('room-2', [numberedEvent(4)], 'exists'),
      store.append('room-2', [numberedEvent(5), numberedEvent(5, { type: 'Poison' })], 'any'),
      store.append('room-2', [numberedEvent(6)], 'any'),
    ])
    expect(outcomes.map((outcome) => (outcome.status === 'fulfilled' ? outcome.value : outcome.reason))).toEqual([
      { ok: true, revision: 0, position: 1n, idempotent: false },
      { ok: false, expected: 'noStream', actual: 0 },
      { ok: true, revision: 1, position: 2n, idempotent: false },
      { ok: true, revision: 0, position: 1n, idempotent: true },
      { ok: false, expected: 'exists', actual: -1 },
      expect.objectContaining({ message: 'poisoned' }),
      { ok: true, revision: 0, position: 3n, idempotent: false },
    ])
    expect((await collect(store.readAll())).map(({ data }) => data['n'])).toEqual([1, 3, 6])
  })

  it('are all written in call order, even if they need several commits', async () => {
    const { store } = await openForTest()
    const results = await Promise.all(Array.from({ length: 7_000 }, (_, n) => store.append(`room-${n % 7}`, [numberedEvent(n)], 'any')))
    expect(results.every(({ ok }) => ok)).toBe(true)
    expect((await collect(store.readAll())).map(({ data }) => data['n'])).toEqual(Array.from({ length: 7_000 }, (_, n) => n))
  })

  it('never write the same ID to a stream twice, whatever the expected revision', async () => {
    const { store } = await openForTest()
    const events = numberedEvents(2)
    await appendOk(store, 'room-1', events, 'noStream')
    expect(await store.append('room-1', events, 1)).toMatchObject({ ok: true, revision: 1, idempotent: true })
    expect(await store.append('room-1', [events[1]!, numberedEvent()], 1)).toEqual({ ok: false, expected: 1, actual: 1 })
    expect(await store.append('room-1', events.toReversed(), 'any')).toEqual({ ok: false, expected: 'any', actual: 1 })
    expect(await store.head()).toBe(2n)
  })
})

describe('the write queue', () => {
  it('rejects an append when the queue is full, and accepts appends again once the queue has drained', async () => {
    const { store } = await openForTest()
    const appends = Array.from({ length: 10_000 }, (_, n) => store.append(`room-${n % 7}`, [numberedEvent(n)], 'any'))
    await expect(store.append('room-1', [numberedEvent()], 'any')).rejects.toThrow(
      new StoreUnavailableError('SQLite store: the write queue is full because the disk cannot keep up'),
    )
    expect((await Promise.all(appends)).every(({ ok }) => ok)).toBe(true)
    expect(await store.append('room-8', [numberedEvent()], 'any')).toMatchObject({ ok: true, position: 10_001n })
  })

  it('limits the total size of queued appends, but accepts an append of any size when the queue is empty', async () => {
    const { store } = await openForTest()
    const createHugeEvent = () => numberedEvent(0, { data: { filling: 'x'.repeat(20_000_000) } })
    const [first, second] = await Promise.allSettled([
      store.append('room-1', [createHugeEvent()], 'any'),
      store.append('room-2', [createHugeEvent()], 'any'),
    ])
    expect(first).toMatchObject({ status: 'fulfilled' })
    expect(second).toMatchObject({ status: 'rejected', reason: expect.any(StoreUnavailableError) })
    await appendOk(store, 'room-2', [createHugeEvent()])
  })
})

describe('the store, when the disk is full', () => {
  it('rejects the whole commit, keeps serving reads, and recovers once there is space', async () => {
    const { store, db } = await openForTest()
    await appendOk(store, 'room-1', [createLargeEvent(0)], 'noStream')
    const pageCount = Number(db.prepare('PRAGMA page_count').get()?.['page_count'])
    db.exec(`PRAGMA max_page_count = ${pageCount + 5}`)

    const appends = [
      store.append('room-1', [numberedEvent(1)], 0),
      store.append('room-2', [createLargeEvent(1)], 'noStream'),
      store.append('room-3', [numberedEvent(2)], 'any'),
    ]
    for (const outcome of await Promise.allSettled(appends)) {
      expect(outcome).toMatchObject({ status: 'rejected', reason: expect.any(StoreUnavailableError) })
      expect(outcome).toMatchObject({ reason: { message: 'SQLite store: the disk is full' } })
    }
    expect((await collect(store.readAll())).map(({ data }) => data['n'])).toEqual([0])
    expect(await store.append('room-1', [numberedEvent(3)], 0)).toMatchObject({ ok: true, revision: 1 })

    db.exec('PRAGMA max_page_count = 1000000')
    expect(await store.append('room-2', [createLargeEvent(1)], 'noStream')).toMatchObject({ ok: true, position: 3n })
  })

  it('does not deliver the events of a failed commit to subscribers', async () => {
    const { store, db } = await openForTest()
    await appendOk(store, 'room-1', [createLargeEvent(0)])
    db.exec(`PRAGMA max_page_count = ${Number(db.prepare('PRAGMA page_count').get()?.['page_count'])}`)
    const receivedNumbers: unknown[] = []
    const following = (async () => {
      for await (const item of flattenBatches(store.follow())) {
        if ('caughtUp' in item) {
          continue
        }
        receivedNumbers.push(item.data['n'])
        if (receivedNumbers.length === 2) {
          return
        }
      }
    })()
    await expect(store.append('room-1', [createLargeEvent(1)], 'any')).rejects.toThrow(StoreUnavailableError)
    db.exec('PRAGMA max_page_count = 1000000')
    await appendOk(store, 'room-1', [createLargeEvent(2)])
    await following
    expect(receivedNumbers).toEqual([0, 2])
  })
})

describe('the store, when another program holds the write lock', () => {
  it('throws StoreUnavailableError, and recovers once the lock is released', async () => {
    const { path, store } = await openForTest()
    using otherProgram = new DatabaseSync(path)
    otherProgram.exec('BEGIN IMMEDIATE')
    await expect(store.append('room-1', [numberedEvent()], 'any')).rejects.toThrow(
      new StoreUnavailableError('SQLite store: the file is locked by another program'),
    )
    otherProgram.exec('ROLLBACK')
    expect(await store.append('room-1', [numberedEvent()], 'any')).toMatchObject({ ok: true, revision: 0 })
  })
})

it('commits the appends of two consecutive event loop iterations together', async () => {
  const groupSizes: number[] = []
  const groupCommit = createGroupCommit((appends) => {
    groupSizes.push(appends.length)
    return appends.map(() => ({ ok: false, expected: 'exists', actual: -1 }))
  })
  const append = () => groupCommit.append({ rows: [], characters: 0 } as never)

  const first = append()
  await setImmediate()
  await Promise.all([first, append()])

  expect(groupSizes).toEqual([2])
})
