import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import fc from 'fast-check'
import { expect, it, onTestFinished } from 'vitest'
import { openRoomIndex } from '#index'
import { createEmbeddedProjections, projectionDefinitions } from '#store/projections'
import type { HistoryFact, OwnerTrailEntry } from '#room'
import { casesOf } from '../../../../test/support/random-cases.js'
import { callbackAt, type Series } from '../../../../test/bench/generator/series.js'
import { createMemoryStore } from '../../../store/test/memory-store.js'
import { isRefusal, type Refusal } from '../../src/refusal.js'
import { readOwnerPage } from '../../src/reading/owner-page.js'
import { readHistoryPage } from '../../src/reading/room-history.js'
import { openRoomReader, type RoomReaderDeps } from '../../src/reading/room-reader.js'
import { createTestReceiver } from '../callbacks/receiver.js'

const callbacks = 200
const series: Series = { run: 'long', shape: 'reused', rooms: 1, startedAt: Date.UTC(2026, 2, 27) }
const roomId = 'long-0'
const bodyOf = (n: number): string => JSON.stringify({ ...callbackAt(series, n), EventTime: series.startedAt + n * 100 })

/** Callbacks in the order in which they come: some late, by little or by much, some lost. */
const deliveries = fc
  .array(
    fc.record({ n: fc.nat(callbacks - 1), delay: fc.oneof({ weight: 4, arbitrary: fc.nat(5) }, fc.nat(callbacks)), isLost: fc.boolean() }),
    {
      maxLength: 8,
    },
  )
  .map((odd) => {
    const places = new Map(Array.from({ length: callbacks }, (_, n) => [n, n]))
    for (const { n, delay, isLost } of odd) {
      if (isLost) {
        places.delete(n)
      } else if (places.has(n)) {
        places.set(n, n + delay + 0.5)
      }
    }
    return [...places].toSorted(([, a], [, b]) => a - b).map(([n]) => n)
  })

const whole: RoomReaderDeps['roomIndex'] = { lastFactRevisionOf: () => -1, findSegment: () => ({}), uncertainLives: () => [] }

/** Turns all pages. */
const everyPage = async <Page extends { readonly nextCursor: string | null }>(
  ask: (cursor?: string) => Promise<Page | Refusal>,
): Promise<readonly Page[]> => {
  const pages: Page[] = []
  do {
    const page = await ask(pages.at(-1)?.nextCursor ?? undefined)
    if (isRefusal(page)) {
      throw new Error(page.refused)
    }
    pages.push(page as Page)
  } while (pages.at(-1)!.nextCursor !== null)
  return pages
}

it('given a long room and an index that is behind, then its pages are those of the whole room', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'room-ledger-parts-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  let files = 0
  let cut = 0
  await fc.assert(
    fc.asyncProperty(
      deliveries,
      fc.integer({ min: 80, max: callbacks }),
      fc.integer({ min: 15, max: 60 }),
      async (told, indexed, limit) => {
        const store = createMemoryStore()
        const { receive } = createTestReceiver(store)
        // It holds no room whole because a callback was late.
        const { ledger } = createTestReceiver(store)
        const projections = createEmbeddedProjections(store, projectionDefinitions)
        const file = join(folder, `${(files += 1)}.db`)
        const tell = async (numbers: readonly number[]): Promise<void> => {
          for (const n of numbers) {
            await receive({ command: '', body: bodyOf(n), receivedFrom: '127.0.0.1' })
          }
        }
        await tell(told.slice(0, indexed))
        const first = await openRoomIndex({ file, store })
        await first.start()
        expect(await first.catchUp(50_000)).toBe(true)
        await first.stop()
        await tell(told.slice(indexed))
        // It is not started: so it does not follow.
        const directory = await openRoomIndex({ file, store })
        if (directory.findSegment(roomId, { by: 'revision', first: 99, last: 99, before: '~' }).from) {
          cut += 1
        }

        const historyBy = async (index: RoomReaderDeps['roomIndex'], order: 'asc' | 'desc', limit: number) => {
          const pages = await everyPage(async (cursor) => {
            const room = await openRoomReader<HistoryFact>(
              { ledger, projections, roomIndex: index },
              { emitted: 'roomHistory', roomId },
              {},
            )
            return isRefusal(room) ? room : readHistoryPage(room, roomId, { order, limit, cursor, includeOperations: true })
          })
          return pages.flatMap(({ items }) => items)
        }
        const ownersBy = (index: RoomReaderDeps['roomIndex'], limit: number) =>
          everyPage(async (cursor) => {
            const room = await openRoomReader<OwnerTrailEntry>(
              { ledger, projections, roomIndex: index },
              { emitted: 'ownerTrail', roomId },
              {},
            )
            return isRefusal(room) ? room : readOwnerPage(room, roomId, { limit, cursor })
          })
        const history = await historyBy(whole, 'asc', callbacks)
        expect(await historyBy(directory, 'asc', limit)).toEqual(history)
        expect(await historyBy(directory, 'desc', limit)).toEqual(history.toReversed())
        const [all] = await ownersBy(whole, callbacks)
        const owners = await ownersBy(directory, limit)
        expect(owners.flatMap(({ items }) => items)).toEqual(all!.items)
        for (const page of owners) {
          expect({ ...page, items: all!.items, nextCursor: null }).toEqual(all)
        }
        await directory.stop()
      },
    ),
    { numRuns: casesOf(24) },
  )
  expect(cut).toBeGreaterThan(0)
})
