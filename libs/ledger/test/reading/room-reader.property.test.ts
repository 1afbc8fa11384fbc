import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import fc from 'fast-check'
import { expect, it, onTestFinished } from 'vitest'
import { openRoomIndex } from '#index'
import { createEmbeddedProjections, projectionDefinitions } from '#store/projections'
import type { HistoryProjectionEntry, OwnerTrailEntry } from '#room'
import { casesOf } from '../../../../test/support/random-cases.js'
import { callbackAt, type CallbackSeries } from '../../../../test/bench/generator/series.js'
import { createMemoryStore } from '../../../store/test/memory-store.js'
import { isRefusal, type Refusal } from '../../src/refusal.js'
import { readOwnerPage } from '../../src/reading/owner-page.js'
import { readHistoryPage } from '../../src/reading/room-history.js'
import { openRoomReader, type RoomReaderDeps } from '../../src/reading/room-reader.js'
import { createTestReceiver } from '../callbacks/receiver.js'

const callbacks = 200
const series: CallbackSeries = { run: 'long', shape: 'reused', rooms: 1, startedAt: Date.UTC(2026, 2, 27) }
const roomId = 'long-0'
const bodyOf = (n: number): string => JSON.stringify({ ...callbackAt(series, n), EventTime: series.startedAt + n * 100 })

/** Generates a delivery order in which some callbacks are slightly or very late, and some are lost. */
const deliveries = fc
  .array(
    fc.record({ n: fc.nat(callbacks - 1), delay: fc.oneof({ weight: 4, arbitrary: fc.nat(5) }, fc.nat(callbacks)), isLost: fc.boolean() }),
    {
      maxLength: 8,
    },
  )
  .map((deviations) => {
    const places = new Map(Array.from({ length: callbacks }, (_, n) => [n, n]))
    for (const { n, delay, isLost } of deviations) {
      if (isLost) {
        places.delete(n)
      } else if (places.has(n)) {
        places.set(n, n + delay + 0.5)
      }
    }
    return [...places].toSorted(([, a], [, b]) => a - b).map(([n]) => n)
  })

const emptyIndex: RoomReaderDeps['roomIndex'] = { lastFactRevisionOf: () => -1, findSegment: () => ({}), uncertainLives: () => [] }

/** Returns all pages. */
const everyPage = async <Page extends { readonly nextCursor: string | null }>(
  readPage: (cursor?: string) => Promise<Page | Refusal>,
): Promise<readonly Page[]> => {
  const pages: Page[] = []
  do {
    const page = await readPage(pages.at(-1)?.nextCursor ?? undefined)
    if (isRefusal(page)) {
      throw new Error(page.refused)
    }
    pages.push(page as Page)
  } while (pages.at(-1)!.nextCursor !== null)
  return pages
}

it('returns the same pages whether the stream is read in segments or in full, even if the index lags', async () => {
  const tempDir = mkdtempSync(join(tmpdir(), 'room-ledger-parts-'))
  onTestFinished(() => rmSync(tempDir, { recursive: true, force: true }))
  let files = 0
  let splitRuns = 0
  await fc.assert(
    fc.asyncProperty(
      deliveries,
      fc.integer({ min: 80, max: callbacks }),
      fc.integer({ min: 15, max: 60 }),
      async (order, indexed, limit) => {
        const store = createMemoryStore()
        const { receive } = createTestReceiver(store)
        // Use a separate ledger, because a late callback would have left the full room in the receiver's cache.
        const { ledger } = createTestReceiver(store)
        const projections = createEmbeddedProjections(store, projectionDefinitions)
        const file = join(tempDir, `${(files += 1)}.db`)
        const deliver = async (numbers: readonly number[]): Promise<void> => {
          for (const n of numbers) {
            await receive({ command: '', body: bodyOf(n), receivedFrom: '127.0.0.1' })
          }
        }
        await deliver(order.slice(0, indexed))
        const first = await openRoomIndex({ file, store })
        await first.start()
        expect(await first.catchUp(50_000)).toBe(true)
        await first.stop()
        await deliver(order.slice(indexed))
        // The index is not started, so it stays behind.
        const directory = await openRoomIndex({ file, store })
        if (directory.findSegment(roomId, { by: 'revision', first: 99, last: 99, before: '~' }).from) {
          splitRuns += 1
        }

        const historyBy = async (index: RoomReaderDeps['roomIndex'], order: 'asc' | 'desc', limit: number) => {
          const pages = await everyPage(async (cursor) => {
            const room = await openRoomReader<HistoryProjectionEntry>(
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
        const history = await historyBy(emptyIndex, 'asc', callbacks)
        expect(await historyBy(directory, 'asc', limit)).toEqual(history)
        expect(await historyBy(directory, 'desc', limit)).toEqual(history.toReversed())
        const [all] = await ownersBy(emptyIndex, callbacks)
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
  expect(splitRuns).toBeGreaterThan(0)
})
