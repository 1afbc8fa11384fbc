import { describe, expect, it } from 'vitest'
import type { JsonObject } from '#store'
import { defaultLateCallbackMs, type Anomaly } from '#room'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { createAnomalyListReader } from '../src/anomalies/read-anomalies.js'
import { isRefusal } from '../src/refusal.js'

const at = (ms: number): string => new Date(Date.UTC(2026, 2, 26, 17) + ms).toISOString()

/** Sets up rooms with the given numbers of callbacks, all of which are late. */
const setUp = async (rooms: Readonly<Record<string, number>>) => {
  const store = createMemoryStore()
  let read = 0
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
  const counted = {
    ...store,
    async *readStream(...args: Parameters<typeof store.readStream>) {
      for await (const event of store.readStream(...args)) {
        read += 1
        yield event
      }
    },
  }
  const roomIds = ({ limit, after = '' }: { limit: number; after?: string }) =>
    Object.keys(rooms)
      .toSorted()
      .filter((id) => id > after)
      .slice(0, limit)
  const listAnomalies = () => ({ refused: 'bad-cursor' }) as const
  const anomalies = createAnomalyListReader(counted, { roomIds, listAnomalies })
  const walk = async (limit: number, kinds?: readonly string[]) => {
    const pages: { items: readonly Anomaly[]; read: number }[] = []
    for (let cursor: string | null | undefined; cursor !== null;) {
      read = 0
      const page = await anomalies({ lateMs: 59_999, limit, kinds, cursor })
      if (isRefusal(page)) {
        throw new Error(page.refused)
      }
      pages.push({ items: page.items, read })
      cursor = page.nextCursor
    }
    return pages
  }
  return { walk }
}
const eventsOf = (pages: readonly { items: readonly Anomaly[] }[]) =>
  pages.flatMap(({ items }) => items.flatMap(({ eventIds }) => eventIds))
const named = (count: number, each: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`r${String(i).padStart(5, '0')}`, each]))

describe('scanning rooms for anomalies with a custom lateness threshold', () => {
  it('limits the number of rooms scanned per page, and continues from the cursor even after an empty page', async () => {
    const { walk } = await setUp(named(450, 1))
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
    expect(eventsOf(pages)).toEqual(['a-0', 'a-1', 'a-2', 'b-0', 'd-0', 'd-1', 'd-2', 'd-3', 'd-4', 'd-5', 'd-6', 'e-0', 'e-1'])
    for (const { items } of pages) {
      expect(items.length).toBeLessThanOrEqual(limit)
    }
  })

  it('returns nothing if there are no rooms', async () => {
    const { walk } = await setUp({})
    expect(eventsOf(await walk(50))).toEqual([])
  })
})

describe('listing anomalies for a room without events', () => {
  /** The index has one anomaly for the room `asked-for`, but none of the requested kind. */
  const anomalies = createAnomalyListReader(createMemoryStore(), {
    roomIds: () => [],
    listAnomalies: ({ roomId, kinds }) => ({ items: roomId === 'asked-for' && !kinds ? [{} as Anomaly] : [], nextCursor: null, total: {} }),
  })
  const listLateCallbacks = (roomId: string) => anomalies({ roomId, kinds: ['late-callback'], lateMs: defaultLateCallbackMs, limit: 10 })

  it('returns an empty list if the filter excludes all anomalies, and an unknown-room error if the room has no anomalies', async () => {
    expect(await listLateCallbacks('asked-for')).toMatchObject({ items: [] })
    expect(await listLateCallbacks('other')).toEqual({ refused: 'unknown-room', roomId: 'other' })
  })
})

describe('listing anomalies of a long room with a custom threshold', () => {
  it('lets other work run while it searches the room', async () => {
    const { walk } = await setUp({ long: 3_000 })
    let turns = 0
    let timer: NodeJS.Immediate
    const countTurn = (): void => {
      turns += 1
      timer = setImmediate(countTurn)
    }
    timer = setImmediate(countTurn)

    await walk(5_000).finally(() => clearImmediate(timer))

    expect(turns).toBeGreaterThan(0)
  })
})
