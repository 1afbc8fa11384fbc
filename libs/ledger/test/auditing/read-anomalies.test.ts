import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { JsonObject } from '#store'
import { defaultLateCallbackMs, type Anomaly } from '#room'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createAnomalyListReader } from '../../src/auditing/anomalies/read-anomalies.js'
import { isRefusal } from '../../src/common/refusal.js'
import { createRoomLedger, type RoomLedger } from '../../src/rooms/room-ledger.js'

const at = (ms: number): string => new Date(Date.UTC(2026, 2, 26, 17) + ms).toISOString()
const stamp = { sdkAppId: 1, now: () => at(0) }

/** Sets up rooms with the given numbers of callbacks, all of which are late. */
const setUp = async (rooms: Readonly<Record<string, number>>) => {
  const store = createMemoryStore()
  let eventsSearched = 0
  for (const [roomId, count] of Object.entries(rooms)) {
    const events = Array.from({ length: count }, (_, i) => ({
      id: `${roomId}-${i}`,
      type: 'RoomUpdated',
      data: { roomId, info: {} },
      metadata: {
        occurredAt: at(i),
        recordedAt: at(i + 100_000),
        source: 'callback',
        timeSource: 'eventTime',
        actor: { kind: 'account', id: 'anna' },
      } as JsonObject,
    }))
    await store.append(`room-${roomId}`, events, 'noStream')
  }
  const ledger = createRoomLedger(store, stamp)
  const queryTimeline: RoomLedger['queryTimeline'] = (roomId, run) => {
    eventsSearched += rooms[roomId]!
    return ledger.queryTimeline(roomId, run)
  }
  const roomIds = ({ limit, after = '' }: { limit: number; after?: string }) =>
    Object.keys(rooms)
      .toSorted()
      .filter((id) => id > after)
      .slice(0, limit)
  const listAnomalies = () => ({ refused: 'bad-cursor' }) as const
  const scanRoomAnomalies = () => ({ items: [], nextCursor: null })
  const anomalies = createAnomalyListReader(store, { queryTimeline }, { roomIds, listAnomalies, scanRoomAnomalies })
  const walk = async (limit: number, kinds?: readonly string[]) => {
    const pages: { items: readonly Anomaly[]; read: number }[] = []
    for (let cursor: string | null | undefined; cursor !== null;) {
      eventsSearched = 0
      const page = await anomalies({ lateMs: 59_999, limit, kinds, cursor })
      if (isRefusal(page)) {
        throw new Error(page.refused)
      }
      pages.push({ items: page.items, read: eventsSearched })
      cursor = page.nextCursor
    }
    return pages
  }
  return { walk, anomalies, ledger }
}
const getEventIds = (pages: readonly { items: readonly Anomaly[] }[]) =>
  pages.flatMap(({ items }) => items.flatMap(({ eventIds }) => eventIds))
const createRooms = (count: number, callbacksPerRoom: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`r${String(i).padStart(5, '0')}`, callbacksPerRoom]))

describe('scanning rooms for anomalies with a custom lateness threshold', () => {
  it('limits the number of rooms scanned per page, and continues from the cursor even after an empty page', async () => {
    const { walk } = await setUp(createRooms(450, 1))
    const pages = await walk(500, ['owner-gap'])
    expect(pages.map(({ items, read }) => [items.length, read])).toEqual([
      [0, 200],
      [0, 200],
      [0, 50],
    ])
  })

  it('finishes the current room and then ends the page when the limit on scanned events is exceeded', async () => {
    const { walk } = await setUp({ a: 15_000, b: 4_999, c: 2, d: 1 })
    expect((await walk(500, ['owner-gap'])).map(({ read }) => read)).toEqual([20_001, 1])
  })

  it.each([1, 3, 10, 500])('returns each anomaly once, in order, with a page size of %i', async (limit) => {
    const { walk } = await setUp({ a: 3, b: 1, c: 0, d: 7, e: 2 })
    const pages = await walk(limit)
    expect(getEventIds(pages)).toEqual(['a-0', 'a-1', 'a-2', 'b-0', 'd-0', 'd-1', 'd-2', 'd-3', 'd-4', 'd-5', 'd-6', 'e-0', 'e-1'])
    for (const { items } of pages) {
      expect(items.length).toBeLessThanOrEqual(limit)
    }
  })

  it('returns nothing if there are no rooms', async () => {
    const { walk } = await setUp({})
    expect(getEventIds(await walk(50))).toEqual([])
  })
})

describe('listing anomalies for a room without events', () => {
  /** The index has one anomaly for the room `asked-for`, but none of the requested kind. */
  const store = createMemoryStore()
  const readAnomalies = createAnomalyListReader(store, createRoomLedger(store, stamp), {
    roomIds: () => [],
    listAnomalies: () => ({ items: [], nextCursor: null, total: {} }),
    scanRoomAnomalies: (roomId) => ({ items: roomId === 'asked-for' ? [{} as Anomaly] : [], nextCursor: null }),
  })
  const listLateCallbacks = (roomId: string) =>
    readAnomalies({ roomId, kinds: ['late-callback'], lateMs: defaultLateCallbackMs, limit: 10 })

  it('returns an empty list if the filter excludes all anomalies, and an unknown-room error if the room has no anomalies', async () => {
    expect(await listLateCallbacks('asked-for')).toMatchObject({ items: [] })
    expect(await listLateCallbacks('other')).toEqual({ refused: 'unknown-room', roomId: 'other' })
  })
})

describe('listing the anomalies of a room with a long history, using a custom threshold', () => {
  it('examines only a few callbacks in each turn of the event loop', async () => {
    const { anomalies, ledger } = await setUp({ long: 3_000 })
    await ledger.loadCurrent('long')
    // The number of parsed timestamps is a measure of the work done. The search parses two for each callback.
    const parse = vi.spyOn(Date, 'parse')
    const workPerTurn: number[] = []
    const endTurn = (): void => {
      workPerTurn.push(parse.mock.calls.length)
      parse.mockClear()
      timer = setImmediate(endTurn)
    }
    let timer = setImmediate(endTurn)
    onTestFinished(() => {
      clearImmediate(timer)
      parse.mockRestore()
    })

    const page = await anomalies({ roomId: 'long', lateMs: 59_999, limit: 2 })

    expect(page).toMatchObject({ items: [{ eventIds: ['long-2999'] }, { eventIds: ['long-2998'] }], total: { 'late-callback': 3_000 } })
    expect(Math.max(...workPerTurn, parse.mock.calls.length)).toBeLessThan(6_000)
  })
})
