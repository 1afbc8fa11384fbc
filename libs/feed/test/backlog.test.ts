import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { roomEventTypes } from '#room'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { createFeed } from '../src/index.js'
import { locateOrThrow, buildEvent, appendEvents } from './fixtures.js'

const types = ['OwnerChanged', 'RoomUpdated', 'RoomCreated']
const timeOf = (n: number): string => new Date(1_774_546_156_000 + n).toISOString()
const written = (type: string, n: number) => {
  const event = buildEvent(type)
  return { ...event, metadata: { ...event.metadata, recordedAt: timeOf(n) } }
}

describe('the backlog count', () => {
  it('is exact for any cursor and filter, whether or not the events are buffered in memory', async () => {
    const where = fc.record({
      types: fc.option(fc.subarray(types, { minLength: 1 }), { nil: undefined }),
      at: fc.nat({ max: 40 }),
      room: fc.option(fc.nat({ max: 2 }), { nil: undefined }),
    })
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.constantFrom(...types, 'Foreign'), { maxLength: 40 }),
        fc.array(where, { maxLength: 6 }),
        fc.nat({ max: 40 }),
        fc.integer({ min: 1, max: 12 }),
        async (log, readers, before, maxEntries) => {
          const store = createMemoryStore()
          const feed = createFeed({ store, maxEntries })
          const append = async (from: number, to: number) => {
            for (const [n, type] of log.slice(from, to).entries()) {
              await appendEvents(store, `room-${n % 2}`, written(type, from + n))
            }
          }
          await append(0, before)
          // The first count starts the buffer, so some or all of the later events are buffered.
          await feed.countBacklog([{ from: await locateOrThrow(feed, 'start'), types: undefined }], { events: 1_000, ms: 60_000 })
          await append(before, log.length)
          const positions = [-1n, ...(await Array.fromAsync(store.readAll())).map(({ position }) => position)]
          const asked = readers.map(({ types: some, at, room }) => ({
            from: { position: positions[Math.min(at, log.length)]!, cursor: '' },
            types: some,
            roomId: room === undefined ? undefined : String(room),
          }))
          const roomOf = (n: number): number => (n < before ? n : n - before) % 2
          const expected = readers.map(({ types: some = roomEventTypes, at, room }) => {
            const isWanted = (type: string, n: number): boolean => some.includes(type) && (room === undefined || room === roomOf(n))
            const waiting = log.flatMap((type, n) => (n >= at && isWanted(type, n) ? [n] : []))
            return { count: waiting.length, isAtLeast: false, oldest: waiting.length > 0 ? timeOf(waiting[0]!) : undefined }
          })
          expect(await feed.countBacklog(asked, { events: 1_000, ms: 60_000 })).toEqual(expected)
          feed.stop()
        },
      ),
      { numRuns: 300 },
    )
  })

  it('is capped at 10,000 for readers that are far behind, and is exact for all other readers', async () => {
    const store = createMemoryStore()
    const feed = createFeed({ store })
    await store.append(
      'room-a',
      Array.from({ length: 12_000 }, (_, n) => written('OwnerChanged', n)),
      'any',
    )
    const positions = (await Array.fromAsync(store.readAll())).map(({ position }) => position)
    const from = (index: number) => ({ position: positions[index]!, cursor: '' })
    const answers = await feed.countBacklog(
      [
        { from: { position: -1n, cursor: '' }, types: undefined },
        { from: from(1_998), types: undefined },
        { from: from(1_999), types: undefined },
        { from: from(11_998), types: ['OwnerChanged'] },
        { from: from(11_999), types: undefined },
      ],
      { events: 100_000, ms: 60_000 },
    )
    expect(answers).toEqual([
      { count: 10_000, isAtLeast: true, oldest: timeOf(0) },
      { count: 10_000, isAtLeast: true, oldest: timeOf(1_999) },
      { count: 10_000, isAtLeast: false, oldest: timeOf(2_000) },
      { count: 1, isAtLeast: false, oldest: timeOf(11_999) },
      { count: 0, isAtLeast: false, oldest: undefined },
    ])
  })

  it('includes an event that is recorded but not yet buffered', async () => {
    const store = createMemoryStore()
    const feed = createFeed({
      store: { ...store, follow: ({ signal } = {}) => store.follow({ prefixes: ['nothing'], ...(signal && { signal }) }) },
    })
    const from = await locateOrThrow(feed, 'start')
    await appendEvents(store, 'room-a', written('OwnerChanged', 1))
    expect(await feed.countBacklog([{ from, types: undefined }], { events: 10, ms: 60_000 })).toMatchObject([{ count: 1 }])
    await appendEvents(store, 'room-a', written('OwnerChanged', 2))
    const { place } = await feed.readPage({ from, filter: {}, limit: 1, waitMs: 0, signal: new AbortController().signal })
    expect(await feed.countBacklog([{ from: place, types: undefined }], { events: 10, ms: 60_000 })).toMatchObject([
      { count: 1, oldest: timeOf(2) },
    ])
    feed.stop()
  })

  it('is reported as a lower bound when the scan limit is reached', async () => {
    const store = createMemoryStore()
    const feed = createFeed({ store })
    await store.append(
      'room-a',
      Array.from({ length: 500 }, (_, n) => written(n < 400 ? 'RoomUpdated' : 'OwnerChanged', n)),
      'any',
    )
    const [rare] = await feed.countBacklog([{ from: { position: -1n, cursor: '' }, types: ['OwnerChanged'] }], { events: 300, ms: 60_000 })
    expect(rare).toEqual({ count: 0, isAtLeast: true, oldest: undefined })
    const [late] = await feed.countBacklog([{ from: { position: -1n, cursor: '' }, types: undefined }], { events: 1_000, ms: 0 })
    expect(late).toEqual({ count: 100, isAtLeast: true, oldest: timeOf(0) })
  })
})
