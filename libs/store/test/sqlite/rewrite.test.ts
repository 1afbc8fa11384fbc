import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { EventStore, RecordedEvent, EventReplacement } from '#store'
import { appendOk, collect, numberedEvent } from '../store-fixture.js'
import { openSqliteEventLog, openSqliteEventStore } from '../../src/sqlite/index.js'
import { createDirectoryForTest } from './temporary-directory.js'

const openForTest = async () => {
  const path = join(createDirectoryForTest(), 'store.db')
  const store = await openSqliteEventStore(path)
  onTestFinished(() => store.close())
  return { path, store }
}

/** Lists the files in the store's directory that contain a string. */
const filesWith = (path: string, text: string): readonly string[] =>
  readdirSync(dirname(path)).filter((name) => readFileSync(join(dirname(path), name)).includes(text))

const name = 'xyzzy'
const anonymize = (before: RecordedEvent): EventReplacement => ({
  before,
  after: { ...before, id: crypto.randomUUID(), stream: before.stream.replace(name, 'nobody'), data: { who: 'nobody' } },
})

const fill = async (store: EventStore, rooms: number, each: number): Promise<readonly RecordedEvent[]> => {
  for (let n = 0; n < each; n += 1) {
    await Promise.all(
      Array.from({ length: rooms }, (_, room) =>
        store.append(
          room % 3 === 0 ? `room-${name}${room}` : `room-${room}`,
          [numberedEvent(n, { data: { who: name, x: 'x'.repeat(n % 700) } })],
          'any',
        ),
      ),
    )
  }
  await appendOk(store, 'end', [numberedEvent(0)])
  return (await collect(store.readAll())).filter(({ stream }) => stream.includes(name))
}

describe('rewriting events', () => {
  it('returns the rewritten events at their original positions to all readers, even after a restart', async () => {
    const { path, store } = await openForTest()
    const named = await fill(store, 6, 20)
    const reader = openSqliteEventLog(path)
    onTestFinished(() => reader.close())
    const before = await collect(store.readAll())
    expect(await collect(reader.readAll())).toEqual(before)

    const revisions = () => [`room-${name}0`, 'room-nobody0'].map(store.revisionOf!)
    expect(revisions()).toEqual([19, -1])

    const changed = named.map(anonymize)
    await store.rewrite!(changed)
    expect(revisions()).toEqual([-1, 19])
    const expected = before.map((old) => changed.find(({ before }) => before.position === old.position)?.after ?? old)
    expect(await collect(store.readAll())).toEqual(expected)
    expect(await collect(store.readStream(`room-${name}0`))).toEqual([])
    expect(await collect(store.readStream('room-nobody0'))).toHaveLength(20)
    await expect.poll(() => collect(reader.readAll())).toEqual(expected)

    await store.close()
    const again = await openSqliteEventStore(path)
    onTestFinished(() => again.close())
    expect(await collect(again.readAll())).toEqual(expected)
  })

  it('rejects a rewrite that includes the last event of the log, and changes nothing', async () => {
    const { store } = await openForTest()
    await fill(store, 1, 3)
    const before = await collect(store.readAll())
    await expect(store.rewrite!(before.map(anonymize))).rejects.toThrow('The last event')
    expect(await collect(store.readAll())).toEqual(before)
  })
})

describe('compacting the store', () => {
  it('removes the old content from every file, and loses no events while appends and subscriptions continue', async () => {
    const { path, store } = await openForTest()
    const named = await fill(store, 60, 60)
    const reader = openSqliteEventLog(path)
    onTestFinished(() => reader.close())
    const ending = new AbortController()
    const followed: bigint[] = []
    const following = (async () => {
      for await (const { events } of reader.follow({ signal: ending.signal })) {
        followed.push(...events.map(({ position }) => position))
      }
    })()
    await store.rewrite!(named.map(anonymize))
    await store.rewrite!((await collect(store.readAll())).filter(({ data }) => data['who'] === name).map(anonymize))
    const before = await collect(store.readAll())
    const size = statSync(path).size + statSync(`${path}-wal`).size

    const compacted = new AbortController()
    const compacting = store.compact!().finally(() => compacted.abort())
    let appended = 0
    while (!compacted.signal.aborted) {
      await appendOk(store, 'meanwhile', [numberedEvent(appended)])
      appended += 1
    }
    await compacting
    await appendOk(store, 'meanwhile', [numberedEvent(appended)])

    expect(filesWith(path, name)).toEqual([])
    expect(existsSync(`${path}-new`)).toBe(false)
    expect(statSync(path)).toMatchObject({ mode: 0o100600 })
    expect(statSync(path).size).toBeLessThan(size)
    const all = await collect(store.readAll())
    expect(all.slice(0, before.length)).toEqual(before)
    expect(all.slice(before.length)).toHaveLength(appended + 1)
    await expect.poll(() => followed).toEqual(all.map(({ position }) => position))
    ending.abort()
    await following
    await store.assertWritable()

    await store.close()
    expect(filesWith(path, name)).toEqual([])
    const again = await openSqliteEventStore(path)
    onTestFinished(() => again.close())
    expect(await collect(again.readAll())).toEqual(all)
  })

  it('is aborted when the store is closed, and deletes its temporary copy of the database', async () => {
    const { path, store } = await openForTest()
    await fill(store, 60, 60)
    const onRejected = vi.fn<() => void>()
    void store.compact!().catch(onRejected)
    await store.close()
    expect(onRejected).toHaveBeenCalledOnce()
    expect(existsSync(`${path}-new`)).toBe(false)
  })
})
