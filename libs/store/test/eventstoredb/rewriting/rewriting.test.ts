import { randomUUID } from 'node:crypto'
import { describe, expect, it, vi } from 'vitest'
import { StreamAccessDeniedError, type EventStore, type LogBatch, type RecordedEvent, type EventReplacement } from '#store'
import { describeEventStoreConformance } from '../../port/conformance.js'
import { createMemoryStore } from '../../support/memory-store.js'
import { appendOk, collect, numberedEvent, numberedEvents, getEventNumbers } from '../../support/store-fixture.js'
import { createRewritableStore } from '../../../src/eventstoredb/rewriting/rewritable-store.js'
import { useEsdbDoubles } from '../support.js'

const anonymize = (before: RecordedEvent, alias = 'nobody'): EventReplacement => ({
  before,
  after: { ...before, id: randomUUID(), stream: before.stream.replace('ann', alias), data: { ...before.data, who: alias } },
})

const anonymizeStream = async (store: EventStore, stream: string, alias?: string): Promise<readonly RecordedEvent[]> => {
  const replacements = (await collect(store.readStream(stream))).map((before) => anonymize(before, alias))
  expect(await store.rewrite(replacements)).toBe(true)
  return replacements.map(({ after: rewrittenEvents }) => rewrittenEvents)
}

describe('a store whose events were rewritten', () => {
  describeEventStoreConformance('a store with a rewrite overlay', async () => {
    const { store } = await createRewritableStore(createMemoryStore())
    await appendOk(store, 'room-ann', numberedEvents(3))
    await anonymizeStream(store, 'room-ann')
    return { store, close: () => store.close() }
  })
})

it('skips a long run of expired events in a few reads', async () => {
  const server = createMemoryStore()
  const { store } = await createRewritableStore(server)
  await appendOk(store, 'room-old', numberedEvents(100))
  await appendOk(store, 'room-new', numberedEvents(1))
  const expired = await collect(store.readStream('room-old'))
  await store.rewrite(expired.map((before) => ({ before, after: { ...before, stream: 'emptied-1' } })))
  const readAll = vi.spyOn(server, 'readAll')

  expect(await collect(store.readAll({ prefixes: ['room-'], limit: 1 }))).toMatchObject([{ stream: 'room-new' }])
  expect(readAll.mock.calls.length).toBeLessThan(10)
})

it('reports a denial of moved events without their former stream name', async () => {
  const server = createMemoryStore()
  const { store } = await createRewritableStore(server)
  await appendOk(store, 'room-ann', numberedEvents(1))
  await anonymizeStream(store, 'room-ann')
  vi.spyOn(server, 'readStream').mockImplementation((stream) => {
    throw new StreamAccessDeniedError(stream, `Access was denied for the stream ${stream}`)
  })

  await expect(collect(store.readStream('room-nobody'))).rejects.toMatchObject({
    deniedStream: 'room-nobody',
    message: 'Access was denied for the stream room-nobody',
  })
})

describe('rewriting events on EventStoreDB', () => {
  const doubles = useEsdbDoubles()
  const start = async () => {
    const server = await doubles.start()
    const [store, other] = [await doubles.openStore(server), await doubles.openStore(server)]
    await appendOk(store, 'room-ann', numberedEvents(4))
    await appendOk(store, 'room-shared', numberedEvents(2))
    return { server, store, other }
  }

  it('returns the rewritten events at their original positions to all readers, even after a restart', async () => {
    const { server, store, other } = await start()
    const before = await collect(store.readAll())
    const rewrittenEvents = await anonymizeStream(store, 'room-ann')
    const expected = before.map((event) => rewrittenEvents.find(({ position }) => position === event.position) ?? event)

    expect(await other.syncRewrites()).toBe(await store.syncRewrites())
    for (const reader of [store, other, await doubles.openStore(server)]) {
      expect(await collect(reader.readAll())).toEqual(expected)
      expect(await collect(reader.readAll({ prefixes: ['room-n'], limit: 3 }))).toEqual(rewrittenEvents.slice(0, 3))
      expect(await collect(reader.readStream('room-nobody'))).toEqual(rewrittenEvents)
      expect(await collect(reader.readStream('room-nobody', { direction: 'backwards', from: 2, limit: 2 }))).toEqual([
        rewrittenEvents[2],
        rewrittenEvents[1],
      ])
      expect(await collect(reader.readStream('room-ann'))).toEqual([])
    }
  })

  it('keeps returning the original events in another process that has not loaded the rewrite yet', async () => {
    const { store, other } = await start()
    const before = await collect(other.readAll())
    await anonymizeStream(store, 'room-ann')
    expect(await collect(other.readAll())).toEqual(before)
  })

  it('continues a renamed stream under its new name, and treats the old name as an empty stream', async () => {
    const { store } = await start()
    await anonymizeStream(store, 'room-ann')
    expect(await store.append('room-nobody', [numberedEvent(4)], 'noStream')).toEqual({ ok: false, expected: 'noStream', actual: 3 })
    const retriedEvent = numberedEvent(4)
    for (const expected of [3, 3, 'exists'] as const) {
      expect(await store.append('room-nobody', [expected === 3 ? retriedEvent : numberedEvent(5)], expected)).toMatchObject({
        ok: true,
        revision: expected === 3 ? 4 : 5,
      })
    }
    expect(await store.append('room-ann', [numberedEvent(0)], 'exists')).toEqual({ ok: false, expected: 'exists', actual: -1 })
    expect(await store.append('room-ann', [numberedEvent(10)], 'noStream')).toMatchObject({ ok: true, revision: 0 })
    expect(await store.append('room-ann', [numberedEvent(11)], 0)).toMatchObject({ ok: true, revision: 1 })
    expect(await store.append('room-ann', [numberedEvent(12)], 0)).toMatchObject({ ok: false, actual: 1 })

    expect(getEventNumbers(await collect(store.readStream('room-nobody', { from: 2 })))).toEqual([2, 3, 4, 5])
    expect(getEventNumbers(await collect(store.readStream('room-nobody', { direction: 'backwards', limit: 3 })))).toEqual([5, 4, 3])
    expect((await collect(store.readStream('room-ann'))).map(({ revision, data }) => [revision, data['n']])).toEqual([
      [0, 10],
      [1, 11],
    ])

    await anonymizeStream(store, 'room-ann', 'somebody')
    expect(getEventNumbers(await collect(store.readStream('room-somebody')))).toEqual([10, 11])
    expect(getEventNumbers(await collect(store.readStream('room-nobody')))).toEqual([0, 1, 2, 3, 4, 5])
    expect(await store.append('room-ann', [numberedEvent(0)], 'noStream')).toMatchObject({ ok: true, revision: 0 })
  })

  it('changes nothing if another process rewrote one of the events first', async () => {
    const { store, other } = await start()
    const staleReplacements = (await collect(other.readStream('room-shared'))).map((before) => anonymize(before))
    const rewrittenEvents = await anonymizeStream(store, 'room-shared')
    expect(await other.rewrite(staleReplacements)).toBe(false)
    expect(await collect(other.readStream('room-shared'))).toEqual(rewrittenEvents)
  })

  it('does not move a stream that has received a newer event', async () => {
    const { store, other } = await start()
    const replacements = (await collect(store.readStream('room-ann'))).map((before) => anonymize(before))
    await appendOk(other, 'room-ann', [numberedEvent(4)])
    expect(await store.rewrite(replacements)).toBe(false)
    expect(await collect(store.readStream('room-ann'))).toHaveLength(5)
  })

  it('reports a rewrite only to subscribers that have already received the original events', async () => {
    const { store, other } = await start()
    const readBatches = async (after: bigint, upTo: bigint): Promise<readonly LogBatch[]> => {
      const batches: LogBatch[] = []
      for await (const batch of other.follow({ after, prefixes: ['room-'] })) {
        batches.push(batch)
        if (batch.position >= upTo) {
          return batches
        }
      }
      return batches
    }
    const head = await store.head()
    const originalEvents = await collect(store.readStream('room-ann'))
    const following = readBatches(head, head + 1n)
    const rewrittenEvents = await anonymizeStream(store, 'room-ann')
    const change = {
      streams: ['room-ann', 'room-nobody'],
      ids: originalEvents.map(({ id }, index) => [id, rewrittenEvents[index]!.id]),
      positions: originalEvents.map(({ position }) => position),
    }
    // A subscriber that has caught up before the rewrite first receives an empty batch.
    expect((await following).filter(({ position }) => position > head).map(({ events, rewritten }) => [events, rewritten])).toEqual([
      [[], change],
    ])
    expect((await readBatches(head, head + 1n)).map(({ rewritten }) => rewritten)).toEqual([change])
    const allBatches = await readBatches(-1n, await store.head())
    expect(allBatches.flatMap(({ events }) => events).slice(0, 4)).toEqual(rewrittenEvents)
    expect(allBatches.every(({ rewritten }) => rewritten === undefined)).toBe(true)
  })
})
