import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { roomEventTypes } from '#room'
import { createMemoryStore } from '../../store/test/support/memory-store.js'
import { createFeed } from '../src/index.js'
import { locateOrThrow, buildEvent, appendEvents } from './fixtures.js'
import { withRawView } from '../../../test/support/fixtures/raw-view.js'

const types = ['OwnerChanged', 'RoomUpdated', 'RoomCreated']
const getRecordingTime = (n: number): string => new Date(1_774_546_156_000 + n).toISOString()
const buildTimedEvent = (type: string, n: number) => {
  const event = buildEvent(type)
  return { ...event, metadata: { ...event.metadata, recordedAt: getRecordingTime(n) } }
}

describe('the backlog count', () => {
  it('is exact for any cursor and filter, whether or not the events are buffered in memory', async () => {
    const readerArbitrary = fc.record({
      types: fc.option(fc.subarray(types, { minLength: 1 }), { nil: undefined }),
      at: fc.nat({ max: 40 }),
      room: fc.option(fc.nat({ max: 2 }), { nil: undefined }),
    })
    await fc.assert(
      fc.property(
        fc.array(fc.constantFrom(...types, 'Foreign'), { maxLength: 40 }),
        fc.array(readerArbitrary, { maxLength: 6 }),
        fc.nat({ max: 40 }),
        fc.integer({ min: 1, max: 12 }),
        async (log, readers, initialCount, maxEntries) => {
          const store = createMemoryStore()
          const feed = createFeed({ store, maxEntries })
          const append = async (from: number, to: number) => {
            for (const [n, type] of log.slice(from, to).entries()) {
              await appendEvents(store, `room-${n % 2}`, buildTimedEvent(type, from + n))
            }
          }
          await append(0, initialCount)
          // The first count starts the buffer, so some or all of the later events are buffered.
          await feed.countBacklog([{ from: await locateOrThrow(feed, 'start'), types: undefined }], { events: 1_000, ms: 60_000 })
          await append(initialCount, log.length)
          const positions = [-1n, ...(await Array.fromAsync(store.readAll())).map(({ position }) => position)]
          const queries = readers.map(({ types: readerTypes, at, room }) => ({
            from: { position: positions[Math.min(at, log.length)]!, cursor: '' },
            types: readerTypes,
            roomId: room === undefined ? undefined : String(room),
          }))
          const getRoomNumber = (n: number): number => (n < initialCount ? n : n - initialCount) % 2
          const expected = readers.map(({ types: readerTypes = roomEventTypes, at, room }) => {
            const isWanted = (type: string, n: number): boolean =>
              readerTypes.includes(type) && (room === undefined || room === getRoomNumber(n))
            const pendingIndexes = log.flatMap((type, n) => (n >= at && isWanted(type, n) ? [n] : []))
            return {
              count: pendingIndexes.length,
              isAtLeast: false,
              oldest: pendingIndexes.length > 0 ? getRecordingTime(pendingIndexes[0]!) : undefined,
            }
          })
          expect(await feed.countBacklog(queries, { events: 1_000, ms: 60_000 })).toEqual(expected)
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
      Array.from({ length: 12_000 }, (_, n) => buildTimedEvent('OwnerChanged', n)),
      'any',
    )
    const positions = (await Array.fromAsync(store.readAll())).map(({ position }) => position)
    const locationAt = (index: number) => ({ position: positions[index]!, cursor: '' })
    const backlogs = await feed.countBacklog(
      [
        { from: { position: -1n, cursor: '' }, types: undefined },
        { from: locationAt(1_998), types: undefined },
        { from: locationAt(1_999), types: undefined },
        { from: locationAt(11_998), types: ['OwnerChanged'] },
        { from: locationAt(11_999), types: undefined },
      ],
      { events: 100_000, ms: 60_000 },
    )
    expect(backlogs).toEqual([
      { count: 10_000, isAtLeast: true, oldest: getRecordingTime(0) },
      { count: 10_000, isAtLeast: true, oldest: getRecordingTime(1_999) },
      { count: 10_000, isAtLeast: false, oldest: getRecordingTime(2_000) },
      { count: 1, isAtLeast: false, oldest: getRecordingTime(11_999) },
      { count: 0, isAtLeast: false, oldest: undefined },
    ])
  })

  it('includes an event that is recorded but not yet buffered', async () => {
    const store = createMemoryStore()
    const feed = createFeed({
      store: withRawView({ ...store, follow: ({ signal } = {}) => store.follow({ prefixes: ['nothing'], ...(signal && { signal }) }) }),
    })
    const from = await locateOrThrow(feed, 'start')
    await appendEvents(store, 'room-a', buildTimedEvent('OwnerChanged', 1))
    expect(await feed.countBacklog([{ from, types: undefined }], { events: 10, ms: 60_000 })).toMatchObject([{ count: 1 }])
    await appendEvents(store, 'room-a', buildTimedEvent('OwnerChanged', 2))
    const { place } = await feed.readPage({ from, filter: {}, limit: 1, waitMs: 0, signal: new AbortController().signal })
    expect(await feed.countBacklog([{ from: place, types: undefined }], { events: 10, ms: 60_000 })).toMatchObject([
      { count: 1, oldest: getRecordingTime(2) },
    ])
    feed.stop()
  })

  it('is reported as a lower bound when the scan limit is reached', async () => {
    const store = createMemoryStore()
    const feed = createFeed({ store })
    await store.append(
      'room-a',
      Array.from({ length: 500 }, (_, n) => buildTimedEvent(n < 400 ? 'RoomUpdated' : 'OwnerChanged', n)),
      'any',
    )
    const [eventLimitedBacklog] = await feed.countBacklog([{ from: { position: -1n, cursor: '' }, types: ['OwnerChanged'] }], {
      events: 300,
      ms: 60_000,
    })
    expect(eventLimitedBacklog).toEqual({ count: 0, isAtLeast: true, oldest: undefined })
    const [timeLimitedBacklog] = await feed.countBacklog([{ from: { position: -1n, cursor: '' }, types: undefined }], {
      events: 1_000,
      ms: 0,
    })
    expect(timeLimitedBacklog).toEqual({ count: 100, isAtLeast: true, oldest: getRecordingTime(0) })
  })
})
