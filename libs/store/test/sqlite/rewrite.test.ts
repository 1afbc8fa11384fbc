import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { EventStore, RecordedEvent, EventReplacement } from '#store'
import { appendOk, collect, numberedEvent } from '../support/store-fixture.js'
import { openSqliteEventLog, openSqliteEventStore } from '../../src/sqlite/index.js'
import { createDirectoryForTest } from './temporary-directory.js'

const openForTest = async () => {
  const path = join(createDirectoryForTest(), 'store.db')
  const store = await openSqliteEventStore(path)
  onTestFinished(() => store.close())
  return { path, store }
}

/** Lists the files in the store's directory that contain a string. */
const listFilesContaining = (path: string, text: string): readonly string[] =>
  readdirSync(dirname(path)).filter((name) => readFileSync(join(dirname(path), name)).includes(text))

const accountName = 'xyzzy'
const anonymize = (before: RecordedEvent): EventReplacement => ({
  before,
  after: { ...before, id: crypto.randomUUID(), stream: before.stream.replace(accountName, 'nobody'), data: { who: 'nobody' } },
})

const fillStore = async (store: EventStore, roomCount: number, eventsPerRoom: number): Promise<readonly RecordedEvent[]> => {
  for (let n = 0; n < eventsPerRoom; n += 1) {
    await Promise.all(
      Array.from({ length: roomCount }, (_, room) =>
        store.append(
          room % 3 === 0 ? `room-${accountName}${room}` : `room-${room}`,
          [numberedEvent(n, { data: { who: accountName, x: 'x'.repeat(n % 700) } })],
          'any',
        ),
      ),
    )
  }
  await appendOk(store, 'end', [numberedEvent(0)])
  return (await collect(store.readAll())).filter(({ stream }) => stream.includes(accountName))
}

describe('rewriting events', () => {
  it('returns the rewritten events at their original positions to all readers, even after a restart', async () => {
    const { path, store } = await openForTest()
    const accountEvents = await fillStore(store, 6, 20)
    const reader = openSqliteEventLog(path)
    onTestFinished(() => reader.close())
    const before = await collect(store.readAll())
    expect(await collect(reader.readAll())).toEqual(before)

    const getRevisions = () => [`room-${accountName}0`, 'room-nobody0'].map(store.peekRevision)
    expect(getRevisions()).toEqual([19, -1])

    const replacements = accountEvents.map(anonymize)
    await store.rewrite(replacements)
    expect(getRevisions()).toEqual([-1, 19])
    const expected = before.map((event) => replacements.find(({ before }) => before.position === event.position)?.after ?? event)
    expect(await collect(store.readAll())).toEqual(expected)
    expect(await collect(store.readStream(`room-${accountName}0`))).toEqual([])
    expect(await collect(store.readStream('room-nobody0'))).toHaveLength(20)
    await expect.poll(() => collect(reader.readAll())).toEqual(expected)

    await store.close()
    const reopenedStore = await openSqliteEventStore(path)
    onTestFinished(() => reopenedStore.close())
    expect(await collect(reopenedStore.readAll())).toEqual(expected)
  })

  it('rejects a rewrite that includes the last event of the log, and changes nothing', async () => {
    const { store } = await openForTest()
    await fillStore(store, 1, 3)
    const before = await collect(store.readAll())
    await expect(store.rewrite(before.map(anonymize))).rejects.toThrow('The last event')
    expect(await collect(store.readAll())).toEqual(before)
  })
})

describe('compacting the store', () => {
  it('removes the old content from every file, and loses no events while appends and subscriptions continue', async () => {
    const { path, store } = await openForTest()
    const accountEvents = await fillStore(store, 60, 60)
    const reader = openSqliteEventLog(path)
    onTestFinished(() => reader.close())
    const controller = new AbortController()
    const followedPositions: bigint[] = []
    const following = (async () => {
      for await (const { events } of reader.follow({ signal: controller.signal })) {
        followedPositions.push(...events.map(({ position }) => position))
      }
    })()
    await store.rewrite(accountEvents.map(anonymize))
    await store.rewrite((await collect(store.readAll())).filter(({ data }) => data['who'] === accountName).map(anonymize))
    const before = await collect(store.readAll())
    const size = statSync(path).size + statSync(`${path}-wal`).size

    const compactionFinished = new AbortController()
    const compacting = store.compact().finally(() => compactionFinished.abort())
    let appendCount = 0
    while (!compactionFinished.signal.aborted) {
      await appendOk(store, 'meanwhile', [numberedEvent(appendCount)])
      appendCount += 1
    }
    await compacting
    await appendOk(store, 'meanwhile', [numberedEvent(appendCount)])

    expect(listFilesContaining(path, accountName)).toEqual([])
    expect(existsSync(`${path}-new`)).toBe(false)
    expect(statSync(path)).toMatchObject({ mode: 0o100600 })
    expect(statSync(path).size).toBeLessThan(size)
    const allEvents = await collect(store.readAll())
    expect(allEvents.slice(0, before.length)).toEqual(before)
    expect(allEvents.slice(before.length)).toHaveLength(appendCount + 1)
    await expect.poll(() => followedPositions).toEqual(allEvents.map(({ position }) => position))
    controller.abort()
    await following
    await store.assertWritable()

    await store.close()
    expect(listFilesContaining(path, accountName)).toEqual([])
    const reopenedStore = await openSqliteEventStore(path)
    onTestFinished(() => reopenedStore.close())
    expect(await collect(reopenedStore.readAll())).toEqual(allEvents)
  })

  it('is aborted when the store is closed, and deletes its temporary copy of the database', async () => {
    const { path, store } = await openForTest()
    await fillStore(store, 60, 60)
    const onRejected = vi.fn<() => void>()
    void store.compact().catch(onRejected)
    await store.close()
    expect(onRejected).toHaveBeenCalledOnce()
    expect(existsSync(`${path}-new`)).toBe(false)
  })
})
