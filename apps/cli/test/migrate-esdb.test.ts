import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import type { EventStore } from '#store'
import { openEsdbStoreWithoutProjections } from '#store/eventstoredb'
import { openSqliteEventStore } from '#store/sqlite'
import { startDouble, type Double } from '../../../test/double/index.js'
import { feedStart, createFeed } from '#feed'
import { migrateLog } from '../src/migrate/migrate-log.js'
import { createTestEvent, readLogContent, withoutProgress, appendToStreams } from './migrate-fixture.js'
import { withRawView } from '../../../test/support/fixtures/raw-view.js'

let directory: string
let double: Double
let source: EventStore
let server: EventStore
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-migrate-'))
  double = await startDouble()
  source = withRawView(await openSqliteEventStore(join(directory, 'source.db')))
  server = withRawView(await openEsdbStoreWithoutProjections({ connectionString: double.url }))
  await appendToStreams(
    source,
    Array.from({ length: 120 }, (_, n) => (n % 9 === 8 ? 'auditAccess' : `room-${(n * 7) % 5}`)),
  )
})
afterEach(async () => {
  await source.close()
  await server.close()
  await double.close()
  rmSync(directory, { recursive: true, force: true })
})

it('preserves all events when migrating to EventStoreDB and back', async () => {
  const edgeCaseData = {
    text: 'lone \ud800, \u0000, "quotes", 名',
    big: 9_007_199_254_740_991,
    small: 1e-7,
    deep: [{ b: [], a: {} }],
    '': null,
  }
  await source.append('room-%2F -"é', [createTestEvent(0, { data: edgeCaseData }), createTestEvent(1, { metadata: {} })], 'noStream')
  expect(await migrateLog(source, server, withoutProgress)).toMatchObject({ copied: 122, difference: undefined })

  const roundTripStore = withRawView(await openSqliteEventStore(join(directory, 'back.db')))
  expect(await migrateLog(server, roundTripStore, withoutProgress)).toMatchObject({ copied: 122, difference: undefined })
  expect(await readLogContent(roundTripStore)).toEqual(await readLogContent(source))
  await roundTripStore.close()
})

it('copies every event even if the last entry in the log is a stream tombstone', async () => {
  await migrateLog(source, server, withoutProgress)
  double.log.tombstone('room-0', 'any')

  const roundTripStore = withRawView(await openSqliteEventStore(join(directory, 'back.db')))
  expect(await migrateLog(server, roundTripStore, withoutProgress)).toMatchObject({ copied: 120, difference: undefined })
  expect(await readLogContent(roundTripStore)).toEqual(await readLogContent(source))
  await roundTripStore.close()
})

it('does not lose, duplicate, or reorder events when the connection drops before or after a commit', async () => {
  const on = 'append'
  double.faults.random({
    seed: 4,
    share: 0.3,
    faults: [
      { on, kind: 'drop-before' },
      { on, kind: 'drop-after' },
      { on, kind: 'late-answer', ms: 5 },
      { on, kind: 'unavailable' },
      { on, kind: 'timeout-after' },
      { on: 'read', kind: 'break', after: 10 },
    ],
  })
  expect(await migrateLog(source, server, withoutProgress)).toMatchObject({ copied: 120, difference: undefined })
  double.faults.clear()
  expect(new Set(double.faults.injected.map(({ kind }) => kind)).size).toBeGreaterThan(3)
  expect(await readLogContent(server)).toEqual(await readLogContent(source))
})

it('keeps feed cursors valid and identical after a migration to EventStoreDB', async () => {
  await migrateLog(source, server, withoutProgress)
  const listCursors = async (store: EventStore) => {
    const feed = createFeed({ store })
    const cursors: string[] = []
    for (let place = feedStart, count = -1; count !== 0;) {
      const page = await feed.readPage({ from: place, filter: {}, limit: 1, waitMs: 0, signal: new AbortController().signal })
      place = page.place
      count = page.events.length
      if (count > 0) {
        cursors.push(place.cursor)
      }
    }
    feed.stop()
    return cursors
  }
  const cursors = await listCursors(source)
  expect(cursors).toHaveLength(107)
  expect(await listCursors(server)).toEqual(cursors)
  const roomEvents = await Array.fromAsync(server.readAll({ prefixes: ['room-'] }))
  const feed = createFeed({ store: server })
  for (const [index, cursor] of cursors.entries()) {
    expect(await feed.locate(cursor)).toEqual({ ok: true, place: { position: roomEvents[index]!.position, cursor } })
  }
})
