import { randomUUID } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  createNonRoomEvent,
  decryptCursor,
  encryptCursor,
  filterForeignEvents,
  ledgerStreamName,
  rewriteCursor,
  type EventStore,
  type RecordedEvent,
} from '#store'
import { createMemoryStore } from '../../store/test/support/memory-store.js'
import { createFeed, decodeFeedCursor } from '../src/index.js'
import { locateOrThrow, buildEvent, appendEvents } from './fixtures.js'
import { withRawView } from '../../../test/support/fixtures/raw-view.js'

const timeAtMinute = (count: number): string => new Date(Date.UTC(2026, 2, 26) + count * 60_000).toISOString()
/** @param rooms For each event, its room ID and the minute at which it is recorded. */
const createLedger = async (...rooms: readonly (readonly [roomId: string, time: number])[]) => {
  const store = createMemoryStore()
  await appendEvents(store, ledgerStreamName, createNonRoomEvent('LedgerBegun', {}, timeAtMinute(0)))
  for (const [room, time] of rooms) {
    const event = buildEvent()
    await appendEvents(store, `room-${room}`, { ...event, metadata: { ...event.metadata, recordedAt: timeAtMinute(time) } })
  }
  return { store, feed: createFeed({ store }) }
}
/** Copies the log to a new store, passing each event through `change`. An event is dropped if `change` returns undefined. */
const copyLedger = async (store: EventStore, change: (event: RecordedEvent) => RecordedEvent | undefined) => {
  const copy = createMemoryStore()
  for await (const event of store.readAll()) {
    const { stream, id, type, data, metadata } = change(event) ?? {}
    if (stream !== undefined) {
      await appendEvents(copy, stream, { id: id!, type: type!, data: data!, metadata: metadata! })
    }
  }
  return { store: copy, feed: createFeed({ store: copy }) }
}
const readRoomEvents = (store: EventStore): Promise<RecordedEvent[]> => Array.fromAsync(store.readAll({ prefixes: ['room-'] }))

/** Builds a cursor in the legacy format of releases 9db1f1e and 965de60. */
const buildLegacyCursor = (first: RecordedEvent, { id, revision, stream }: RecordedEvent): string =>
  Buffer.from(`${first.id.slice(0, 8)}${id.slice(0, 8)}${revision}@${stream.slice('room-'.length)}`).toString('base64url')

describe('a feed cursor', () => {
  it('cannot be decoded from an arbitrary or altered string', async () => {
    const { feed } = await createLedger(['a', 1])
    const { cursor } = await locateOrThrow(feed, 'now')
    expect(decodeFeedCursor(cursor)).toMatchObject({ roomId: 'a', revision: 0 })
    await fc.assert(fc.property(fc.string(), (text) => void expect(decodeFeedCursor(text)).toBeUndefined()))
    for (const altered of [`${cursor}=`, cursor.slice(0, -1), ` ${cursor}`, cursor.toLowerCase()]) {
      expect(decodeFeedCursor(altered)).toBeUndefined()
    }
  })

  it('resumes at the next event, even in a different store that contains the same events', async () => {
    const events = [buildEvent(), buildEvent(), buildEvent()]
    const stores = [createMemoryStore(), createMemoryStore()] as const
    // This extra event makes the log positions differ between the two stores.
    await appendEvents(stores[1], 'callbackQuarantine-x', buildEvent('CallbackQuarantined'))
    for (const store of stores) {
      for (const [n, event] of events.entries()) {
        await appendEvents(store, `room-${n % 2}`, event)
      }
    }
    const [a, b] = stores.map((store) => createFeed({ store })) as [ReturnType<typeof createFeed>, ReturnType<typeof createFeed>]
    const signal = new AbortController().signal
    const page = await a.readPage({ from: await locateOrThrow(a, 'start'), filter: {}, limit: 2, waitMs: 0, signal })
    const nextPage = await b.readPage({ from: await locateOrThrow(b, page.place.cursor), filter: {}, limit: 2, waitMs: 0, signal })
    expect(nextPage.events.map((text) => (JSON.parse(text) as { id: string }).id)).toEqual([events[2]!.id])
    expect(nextPage.place.cursor).toBe((await a.locate('now').then((result) => result.ok && result.place.cursor)) as string)
  })

  it('resolves both `start` and `now` to the beginning of an empty ledger', async () => {
    const { feed } = await createLedger()
    for (const text of ['start', 'now']) {
      expect(await feed.locate(text)).toEqual({ ok: true, place: { position: -1n, cursor: 'start' } })
    }
  })

  it("is valid even if the ledger's first event is written during the request", async () => {
    const signal = new AbortController().signal
    for (let writeOnRead = 0; writeOnRead < 8; writeOnRead += 1) {
      const store = createMemoryStore()
      let readCount = 0
      const racingStore: typeof store = withRawView({
        ...store,
        readAll: async function* (options) {
          // A read returns only the events that existed when it started.
          const events = await Array.fromAsync(store.readAll(options))
          if (readCount++ === writeOnRead) {
            await appendEvents(store, 'room-a', buildEvent())
          }
          yield* events
        },
      })
      const feed = createFeed({ store: racingStore })
      const from = await locateOrThrow(feed, 'start')
      let page = await feed.readPage({ from, filter: {}, limit: 10, waitMs: 0, signal })
      for (let tries = 0; page.events.length === 0 && tries < 10; tries += 1) {
        page = await feed.readPage({ from, filter: {}, limit: 10, waitMs: 0, signal })
      }
      expect(await feed.locate(page.place.cursor)).toEqual({ ok: true, place: expect.objectContaining({ cursor: page.place.cursor }) })
      expect(decodeFeedCursor(page.place.cursor)).toMatchObject({ roomId: 'a', revision: 0 })
      feed.stop()
    }
  })

  it('is rejected with a specific reason if it is malformed, is from another ledger, or points to a missing event', async () => {
    const { store, feed } = await createLedger(['a', 1], ['b', 2])
    const otherLedger = await createLedger(['a', 1], ['b', 2])
    const locateCursor = async (text: string, { locate } = feed) => (await locate(text)) as { problem?: string }
    expect(await locateCursor('yesterday')).toMatchObject({ problem: 'unreadable' })
    expect(await locateCursor('')).toMatchObject({ problem: 'unreadable' })
    const events = await readRoomEvents(store)
    const cursors = [(await locateOrThrow(feed, 'now')).cursor, buildLegacyCursor(events[0]!, events[1]!)]
    for (const cursor of cursors) {
      expect(await locateCursor(cursor, otherLedger.feed)).toMatchObject({ problem: 'another-ledger' })
      // Simulate a restored backup, first without and then with a new event at the same revision.
      const restored = await copyLedger(store, (event) => (event.stream === 'room-b' ? undefined : event))
      expect(await locateCursor(cursor, restored.feed)).toMatchObject({ problem: 'not-in-ledger' })
      const event = buildEvent()
      await appendEvents(restored.store, 'room-b', { ...event, metadata: { ...event.metadata, recordedAt: timeAtMinute(3) } })
      expect(await locateCursor(cursor, restored.feed)).toMatchObject({ problem: 'not-in-ledger' })
    }
  })
})

describe('a cursor created before an erasure', () => {
  const roomIds = ['live_ann', 'ann', 'live_bob', 'old']
  const log = fc.array(fc.tuple(fc.constantFrom(...roomIds), fc.nat({ max: 3 })), { minLength: 1, maxLength: 20 })

  it('does not skip events after an erasure rewrites events and renames rooms', async () => {
    await fc.assert(
      fc.property(log, async (steps) => {
        let time = 0
        const { store, feed } = await createLedger(...steps.map(([room, elapsedMinutes]) => [room, (time += elapsedMinutes)] as const))
        const events = await readRoomEvents(store)
        const cursors = await Promise.all(events.map(async (_, index) => (await readPageThrough(feed, index)).place.cursor))
        const commitment = Buffer.alloc(32).toString('base64')
        const erased = await copyLedger(store, (event) => {
          if (!/ann|old/.test(event.stream)) {
            return event
          }
          const { salt: _, ...metadata } = event.metadata
          const stream = event.stream.replace('room-old', 'emptied-1').replace('ann', 'erased:1')
          return { ...event, id: randomUUID(), stream, data: {}, metadata: { ...metadata, erasure: { id: randomUUID(), commitment } } }
        })
        await appendEvents(erased.store, 'erasures', buildEvent('ErasureRequested'))
        for (const [index, event] of events.entries()) {
          const hasUniqueTime = events.every((other) => other === event || getRecordingTime(other) !== getRecordingTime(event))
          const { position, cursor } = await locateOrThrow(erased.feed, cursors[index]!)
          // If several events have the same recording time, the search may stop at an earlier one.
          expect(position === event.position || (!hasUniqueTime && position < event.position)).toBe(true)
          expect(await locateOrThrow(erased.feed, cursor)).toEqual({ position, cursor })
          expect((await locateOrThrow(erased.feed, buildLegacyCursor(events[0]!, event))).position).toBeLessThanOrEqual(event.position)
        }
      }),
    )
  })
})

const getRecordingTime = ({ metadata }: RecordedEvent) => metadata['recordedAt']
/** Reads a page that ends with the event at this index. */
const readPageThrough = async (feed: ReturnType<typeof createFeed>, index: number) =>
  feed.readPage({ from: await locateOrThrow(feed, 'start'), filter: {}, limit: index + 1, waitMs: 0, signal: new AbortController().signal })

describe('the cursor of an on-air event', () => {
  const createSeatedLedger = async () => {
    const ledger = await createLedger(['live_ann', 1])
    await appendEvents(ledger.store, 'onAir-live_ann', buildEvent('SeatsChanged'))
    return { ...ledger, place: await locateOrThrow(ledger.feed, 'now') }
  }

  it('keeps its first 24 characters when the room is renamed', async () => {
    const { store, place } = await createSeatedLedger()
    const renamed = await copyLedger(store, (event) => ({ ...event, stream: event.stream.replace('ann', 'erased:1') }))
    const { cursor } = await locateOrThrow(renamed.feed, 'now')
    expect(decodeFeedCursor(cursor)?.stream).toBe('onAir-live_erased:1')
    expect(cursor.slice(0, 24)).toBe(place.cursor.slice(0, 24))
  })

  it('stays valid in the fully encrypted form that release 98f1241 issued', async () => {
    const { feed, place } = await createSeatedLedger()
    // Everything after the first `@` is encrypted as a whole.
    const releasedCursor = encryptCursor(`0@${decryptCursor(place.cursor)}`).slice('0-'.length)
    expect(await locateOrThrow(feed, releasedCursor)).toEqual(place)
    expect(rewriteCursor(releasedCursor, (plaintext) => plaintext)).toBe(releasedCursor)
  })
})

it.each(['room-a', 'room-'])("ends the feed at the ledger's own last event if another program has written to %s", async (stream) => {
  const { store, feed } = await createLedger(['a', 1], ['b', 2])
  const ownEnd = await locateOrThrow(feed, 'now')
  await appendEvents(store, stream, { ...buildEvent(), type: 'Note' })
  const filteredFeed = createFeed({ store: filterForeignEvents(store, ({ type }) => (type === 'Note' ? 'unknown type' : undefined)) })

  const end = await locateOrThrow(filteredFeed, 'now')

  expect(end).toEqual(ownEnd)
  expect(await locateOrThrow(filteredFeed, end.cursor)).toEqual(ownEnd)
})
