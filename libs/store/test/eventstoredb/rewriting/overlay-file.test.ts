import { randomUUID } from 'node:crypto'
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync, StatementSync } from 'node:sqlite'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { createNonRoomEvent, StoreUnavailableError, type EventStore } from '#store'
import { collectMessages } from '../../../../../test/support/service/test-logger.js'
import { overlayStream } from '../../../src/eventstoredb/rewriting/overlay-loader.js'
import { splitRewriteIntoChunks } from '../../../src/eventstoredb/rewriting/overlay.js'
import { createRewritableStore } from '../../../src/eventstoredb/rewriting/rewritable-store.js'
import { createMemoryStore } from '../../support/memory-store.js'
import { appendOk, collect } from '../../support/store-fixture.js'

const recordedAt = '2026-03-01T00:00:00.000Z'
let directory: string
let path: string
let server: EventStore
let chunksRead: number
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-overlay-'))
  path = join(directory, 'rewrites.db')
  server = createMemoryStore()
})
afterEach(() => {
  vi.restoreAllMocks()
  rmSync(directory, { recursive: true })
})

async function* readAndCount(stream, options) {
  for await (const event of server.readStream(stream, options)) {
    chunksRead += Number(stream === overlayStream)
    yield event
  }
}

const open = async (file?: string, logger?) => {
  chunksRead = 0
  const { store } = await createRewritableStore({ ...server, readStream: readAndCount, close: async () => undefined }, logger, file)
  onTestFinished(() => store.close())
  return store
}

/** Records a room that is named after an account, and returns the replacements that erase the account. */
const planErasure = async (account: string) => {
  await appendOk(server, `room-${account}`, [createNonRoomEvent('Created', { owner: account, guest: 'bystander' }, recordedAt)])
  const [before] = await collect(server.readStream(`room-${account}`))
  return [{ before, after: { ...before, stream: `room-${randomUUID()}`, data: { ...before.data, owner: 'erased' } } }]
}

const eraseElsewhere = async (count: number): Promise<void> => {
  const store = await open()
  for (let n = 0; n < count; n += 1) {
    expect(await store.rewrite(await planErasure(`person${randomUUID()}`))).toBe(true)
  }
}

const buildFile = async (count: number): Promise<void> => {
  await eraseElsewhere(count)
  await (await open(path)).close()
}

const expectErased = async (store: EventStore, count: number): Promise<void> => {
  const events = await collect(store.readAll())
  expect(events.map(({ data }) => data.owner)).toEqual(Array(count).fill('erased'))
  expect(events.map(({ stream }) => stream).join()).not.toContain('person')
}

const changeFile = (sql: string): void => {
  using db = new DatabaseSync(path)
  db.exec(sql)
}

it('reads only the first rewrite, the last known one, and the new ones after a restart', async () => {
  await buildFile(30)
  await eraseElsewhere(3)

  await expectErased(await open(path), 33)
  expect(chunksRead).toBe(5)
})

it('delays a read that starts while a backlog of rewrites is loading', async () => {
  const store = await open(path)
  await eraseElsewhere(20)
  const firstRewrite = new Promise((resolve) => store.invalidation.subscribe(resolve))

  await Promise.all([store.syncRewrites(), firstRewrite.then(() => expectErased(store, 20))])
})

it('continues from the files that a crash leaves', async () => {
  const store = await open(path)
  await eraseElsewhere(10)
  await store.syncRewrites()
  for (const suffix of ['', '-wal']) {
    cpSync(path + suffix, `${path}-crashed${suffix}`)
  }

  await expectErased(await open(`${path}-crashed`), 10)
  expect(chunksRead).toBe(2)
})

it('completes a rewrite whose first chunk was read before a restart', async () => {
  const [{ rewritingId, events, ...ending }] = await splitRewriteIntoChunks('id', await planErasure('person'))
  await server.append(overlayStream, [createNonRoomEvent('EventsRewritten', { rewritingId, events }, recordedAt)], 'any')
  const store = await open(path)
  expect(await collect(store.readAll())).toMatchObject([{ data: { owner: 'person' } }])
  await store.close()
  await server.append(overlayStream, [createNonRoomEvent('EventsRewritten', { rewritingId, events: [], ...ending }, recordedAt)], 'any')

  await expectErased(await open(path), 1)
})

it('writes neither stream names nor event data to the disk in the clear', async () => {
  await buildFile(1)
  expect(readFileSync(path, 'latin1')).not.toMatch(/person|bystander/)
})

it.each([
  ['has lost a link', () => changeFile('DELETE FROM links WHERE record = 1')],
  ['has lost its header', () => changeFile('DELETE FROM records WHERE id = 0')],
  ['is cut off', () => truncateSync(path, statSync(path).size - 4096)],
  ['is not a database', () => writeFileSync(path, 'x'.repeat(9_000))],
])('rebuilds a file that %s', async (_, damage) => {
  await buildFile(5)
  damage()

  const store = await open(path)
  await expectErased(store, 5)
  await store.close()
  await open(path)
  expect(chunksRead).toBe(2)
})

it.each([0, 2])('rebuilds the file for a log that shares only %i of its rewrites', async (sharedCount) => {
  await buildFile(4)
  const sharedEvents = await collect(server.readAll())
  server = createMemoryStore()
  for (const event of sharedEvents.slice(0, 2 * sharedCount)) {
    await server.append(event.stream, [event], 'any')
  }
  await eraseElsewhere(5)

  await expectErased(await open(path), sharedCount + 5)
})

it('deletes the file after a migration to a ledger without rewrites', async () => {
  await buildFile(1)
  expect(readdirSync(directory)).toEqual(['rewrites.db'])
  server = createMemoryStore()
  await open(path)
  expect(readdirSync(directory)).toEqual([])
})

it('fails a read that needs a damaged record, and recovers with the next sync', async () => {
  await buildFile(3)
  changeFile('UPDATE records SET content = randomblob(100) WHERE id = 1')
  const store = await open(path)

  await expect(collect(store.readAll())).rejects.toThrow(StoreUnavailableError)
  await store.syncRewrites()
  await expectErased(store, 3)
})

it('applies new erasures when the file cannot be written', async () => {
  await buildFile(2)
  const store = await open(path)
  await eraseElsewhere(1)
  vi.spyOn(StatementSync.prototype, 'run').mockImplementationOnce(() => {
    throw new Error('database or disk is full')
  })

  await store.syncRewrites()
  await expectErased(store, 3)
})

it('leaves a file alone that another store has open', async () => {
  await buildFile(2)
  await open(path)
  const { ino } = statSync(path)

  await expectErased(await open(path), 2)
  expect(statSync(path).ino).toBe(ino)
})

it('reports and deletes a file whose damage a read has found', async () => {
  await buildFile(3)
  changeFile('UPDATE records SET content = zeroblob(64) WHERE id = 1')
  const messages = []
  const store = await open(path, collectMessages(messages))
  await expect(collect(store.readAll())).rejects.toThrow(StoreUnavailableError)

  await store.syncRewrites()

  expect(messages).toEqual([expect.stringContaining('Keeping the index in memory')])
  expect(readdirSync(directory)).toEqual([])
  await expectErased(store, 3)
})
