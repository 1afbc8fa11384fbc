import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { EventStore, RecordedEvent } from '../../src/index.js'
import { openSqliteEventStore } from '../../src/sqlite/index.js'
import { useEsdbDoubles } from '../eventstoredb/support.js'
import { esdbTestServers } from '../eventstoredb/test-servers.js'
import { appendOk, collect, createUniqueCategory, numberedEvent } from '../support/store-fixture.js'

const describeGaps = (open: () => Promise<EventStore>): void => {
  const getRevisions = async (events: AsyncIterable<RecordedEvent>) => (await collect(events)).map(({ revision }) => revision)

  it('stores events at their original revisions, and returns no events for the skipped revisions', async () => {
    const store = await open()
    const stream = `${createUniqueCategory()}-gap`
    const after = await store.head()

    // The gap is longer than one subscription batch.
    const result = await store.appendAfterGap(stream, [numberedEvent(0), numberedEvent(1)], -1, 1_200)
    await appendOk(store, stream, [numberedEvent(2)])

    const revisions = [1_200, 1_201, 1_202]
    expect(result).toMatchObject({ ok: true, revision: 1_201 })
    expect(await getRevisions(store.readStream(stream))).toEqual(revisions)
    expect(await getRevisions(store.readStream(stream, { direction: 'backwards' }))).toEqual(revisions.toReversed())
    expect(await getRevisions(store.readAll({ after, prefixes: [stream] }))).toEqual(revisions)
    expect(await getRevisions(store.readAll({ after, prefixes: [stream], limit: 700 }))).toEqual(revisions)
    const followedRevisions: number[] = []
    for await (const { events, caughtUp } of store.follow({ after, prefixes: [stream] })) {
      followedRevisions.push(...events.map(({ revision }) => revision))
      if (caughtUp) {
        break
      }
    }
    expect(followedRevisions).toEqual(revisions)
  })
}

describe('appendAfterGap on SQLite', () => {
  describeGaps(async () => {
    const directory = mkdtempSync(join(tmpdir(), 'room-ledger-gap-'))
    const store = await openSqliteEventStore({ path: join(directory, 'store.db') })
    onTestFinished(async () => {
      await store.close()
      rmSync(directory, { recursive: true })
    })
    return store
  })
})

describe.each(esdbTestServers)('appendAfterGap on $name', (engine) => {
  const server = engine.use()
  const { openStore } = useEsdbDoubles()
  describeGaps(() => openStore(server))
})
