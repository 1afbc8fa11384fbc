import { copyFileSync, existsSync, readFileSync, rmSync, statSync, truncateSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it, onTestFinished } from 'vitest'
import { appendOk, collect, numberedEvent, numberedEvents } from '../support/store-fixture.js'
import { openStoreFile } from '../../src/sqlite/open-file.js'
import { openSqliteEventLog, openSqliteEventStore } from '../../src/sqlite/index.js'
import { createSqliteEventStore } from '../../src/sqlite/sqlite-event-store.js'
import { createFilledStore } from './filled-store.js'
import { createDirectoryForTest } from './temporary-directory.js'
import { collectMessages } from '../../../../test/support/service/test-logger.js'

const executeSql = (path: string, sql: string) => {
  using db = new DatabaseSync(path)
  // Real corruption does not respect constraints either.
  db.exec(`PRAGMA ignore_check_constraints = ON; ${sql}`)
}
const readStoreFiles = (path: string) =>
  ['', '-wal', '-head'].map((suffix) => (existsSync(path + suffix) ? readFileSync(path + suffix).toString('base64') : ''))

const corruptions: readonly { name: string; corrupt: (path: string) => void; expectedMessage: RegExp }[] = [
  {
    name: 'an altered event',
    corrupt: (path) => executeSql(path, `UPDATE events SET data = replace(data, '7', '8') WHERE position = 8`),
    expectedMessage: /the event at position 8 is corrupt/,
  },
  {
    name: 'a missing event',
    corrupt: (path) => executeSql(path, 'DELETE FROM events WHERE position = 8'),
    expectedMessage: /position 8 is missing/,
  },
  {
    name: 'a file without its last events',
    corrupt: (path) => executeSql(path, 'DELETE FROM events WHERE position > 30'),
    expectedMessage: /it ends at position 30, but events up to 40 were acknowledged/,
  },
  {
    name: 'an empty file',
    corrupt: (path) => truncateSync(path),
    expectedMessage: /missing or empty, but .*store\.db-head shows that it had 40 events/,
  },
  {
    name: 'a deleted file',
    corrupt: (path) => rmSync(path),
    expectedMessage: /missing or empty, but .*store\.db-head shows that it had 40 events/,
  },
  { name: 'a truncated file', corrupt: (path) => truncateSync(path, 8192), expectedMessage: /is damaged/ },
  {
    name: 'a corrupt head file',
    corrupt: (path) => writeFileSync(`${path}-head`, '41 7\n'),
    expectedMessage: /last event in .*store\.db cannot be read/,
  },
]

describe('opening a damaged database file', () => {
  it.each(corruptions)('rejects $name, explains how to recover, and modifies nothing', async ({ corrupt, expectedMessage }) => {
    const path = await createFilledStore()
    corrupt(path)
    const before = readStoreFiles(path)
    for (const _ of [1, 2]) {
      await expect(openSqliteEventStore(path)).rejects.toMatchObject({
        name: 'UnusableStoreFileError',
        reason: 'damaged',
        message: expect.stringMatching(new RegExp(`${path}.*${expectedMessage.source}.*backup`)),
      })
    }
    expect(readStoreFiles(path)).toEqual(before)
  })

  it('fails if the newest events were in a corrupt write-ahead log, and leaves that log unchanged', async () => {
    const path = join(createDirectoryForTest(), 'store.db')
    const store = await openSqliteEventStore(path)
    onTestFinished(() => store.close())
    await appendOk(store, 'room-1', numberedEvents(20))
    const copy = `${path}-copy.db`
    for (const suffix of ['', '-wal', '-head']) {
      copyFileSync(path + suffix, copy + suffix)
    }
    const log = readFileSync(`${copy}-wal`)
    log[log.length - 100]! ^= 4
    writeFileSync(`${copy}-wal`, log)
    await expect(openSqliteEventStore(copy)).rejects.toMatchObject({
      reason: 'damaged',
      message: expect.stringMatching(/but events up to 20 were acknowledged/),
    })
    expect(readFileSync(`${copy}-wal`).equals(log)).toBe(true)
  })

  it('fails if the accompanying "-head" file belongs to a different database', async () => {
    const [path, otherPath] = [await createFilledStore(), await createFilledStore()]
    copyFileSync(`${otherPath}-head`, `${path}-head`)
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({
      message: expect.stringMatching(/position 40 is not the one that was acknowledged/),
    })
  })

  it('succeeds if only the "-head" file is missing, and recreates that file', async () => {
    const path = await createFilledStore()
    rmSync(`${path}-head`)
    await (await openSqliteEventStore(path)).close()
    executeSql(path, 'DELETE FROM events WHERE position > 30')
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({ reason: 'damaged' })
  })
})

describe('a file that was closed cleanly', () => {
  const corruptSilently = (path: string) => {
    const { mtime } = statSync(path)
    executeSql(path, `UPDATE events SET type = 'Other' WHERE position = 8`)
    // Disk corruption does not change the modification time.
    utimesSync(path, mtime, mtime)
  }

  it('opens without a full integrity check, but starts failing if the background check finds corruption', async () => {
    const path = await createFilledStore()
    corruptSilently(path)
    const logMessages: string[] = []
    const integrityLimits = { maxInlineBytes: Infinity, waitMs: 0 }
    const store = await openSqliteEventStore({ path, integrityLimits, logger: collectMessages(logMessages) })
    await expect.poll(() => logMessages).toEqual([expect.stringMatching(/position 8 is corrupt/)])
    await store.close()
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({ reason: 'damaged' })
  })

  it('gets a full integrity check when it is opened if another file has replaced it in the meantime', async () => {
    const [path, otherPath] = [await createFilledStore(), await createFilledStore()]
    executeSql(otherPath, `UPDATE events SET type = 'Other' WHERE position = 8`)
    for (const suffix of ['', '-head']) {
      copyFileSync(otherPath + suffix, path + suffix)
    }
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({ reason: 'damaged' })
  })
})

describe('a large file', () => {
  it('is checked in a worker thread, and rejected if it is corrupt', async () => {
    const integrityLimits = { maxInlineBytes: 0, waitMs: 30_000 }
    const path = await createFilledStore({ integrityLimits })
    await (await openSqliteEventStore({ path, integrityLimits })).close()
    executeSql(path, 'UPDATE events SET metadata = data WHERE position = 8')
    await expect(openSqliteEventStore({ path, integrityLimits })).rejects.toMatchObject({
      reason: 'damaged',
      message: expect.stringMatching(/position 8 is corrupt/),
    })
  })

  it('opens while the integrity check is still running, then logs the corruption and rejects all calls', async () => {
    const path = await createFilledStore()
    executeSql(path, `UPDATE events SET type = 'Other' WHERE position = 8`)
    const logMessages: string[] = []
    const store = await openSqliteEventStore({
      path,
      integrityLimits: { maxInlineBytes: 0, waitMs: 0 },
      logger: collectMessages(logMessages),
    })
    onTestFinished(() => store.close())
    await expect.poll(() => logMessages).toEqual([expect.stringMatching(/position 8 is corrupt.*docs\/how-to/)])
    const unavailable = { name: 'StoreUnavailableError', message: expect.stringMatching(/damaged/) }
    await expect(store.head()).rejects.toMatchObject(unavailable)
    await expect(store.append('room-1', [numberedEvent()], 'any')).rejects.toMatchObject(unavailable)
  })
})

describe('the store, when its file is corrupted while open', () => {
  it.each([
    ['an altered event in a stream', (path: string) => executeSql(path, `UPDATE events SET id = 'x' WHERE position = 8`), 'stream'],
    ['an altered event in the log', (path: string) => executeSql(path, `UPDATE events SET stream = 'room-9' WHERE position = 8`), 'log'],
    ['a missing event in a stream', (path: string) => executeSql(path, 'DELETE FROM events WHERE position = 8'), 'stream'],
    ['a missing event in the log', (path: string) => executeSql(path, 'DELETE FROM events WHERE position = 8'), 'log'],
  ])('fails the read and logs an error when it finds %s', async (_, corrupt, readScope) => {
    const path = await createFilledStore()
    const logMessages: string[] = []
    const store = createSqliteEventStore(await openStoreFile(path), { logger: collectMessages(logMessages) })
    onTestFinished(() => store.close())
    corrupt(path)
    const reading = collect(readScope === 'log' ? store.readAll() : store.readStream('room-1'))
    await expect(reading).rejects.toMatchObject({ message: expect.stringMatching(/position (8|9)/) })
    await expect(reading).rejects.toHaveProperty('name', 'StoreUnavailableError')
    expect(logMessages).toHaveLength(1)
  })
})

describe('corruption found by a reader thread', () => {
  it('also causes the writer to reject appends', async () => {
    const path = await createFilledStore()
    const logMessages: string[] = []
    const store = createSqliteEventStore(await openStoreFile(path), { logger: collectMessages(logMessages) })
    onTestFinished(() => store.close())
    const log = openSqliteEventLog(path)
    onTestFinished(() => log.close())
    executeSql(path, 'DELETE FROM events WHERE position = 8')
    await expect(collect(log.readAll())).rejects.toThrow(/position 9/)
    await expect.poll(() => logMessages).toEqual([expect.stringMatching(/position 9/)])
    await expect(store.append('room-1', [numberedEvent()], 'any')).rejects.toHaveProperty('name', 'StoreUnavailableError')
  })
})

describe('a database file in format version 1', () => {
  const downgradeToFormat1 = (path: string) => {
    executeSql(path, 'ALTER TABLE events DROP COLUMN checksum; PRAGMA user_version = 1')
    rmSync(`${path}-head`)
  }

  it('is upgraded with all events unchanged, and is then protected by checksums', async () => {
    const path = await createFilledStore()
    const originalStore = await openSqliteEventStore(path)
    const events = await collect(originalStore.readAll())
    await originalStore.close()
    downgradeToFormat1(path)
    const store = await openSqliteEventStore(path)
    expect(await collect(store.readAll())).toEqual(events)
    await appendOk(store, 'room-1', [numberedEvent(99)])
    await store.close()
    executeSql(path, `UPDATE events SET type = 'Other' WHERE position = 8`)
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({
      reason: 'damaged',
      message: expect.stringMatching(/position 8 is corrupt/),
    })
  })

  it.each([
    ['a missing position', 'DELETE FROM events WHERE position = 8'],
    ['invalid JSON', `UPDATE events SET data = '{' WHERE position = 8`],
  ])('is rejected instead of upgraded if it has %s', async (_, sql) => {
    const path = await createFilledStore()
    downgradeToFormat1(path)
    executeSql(path, sql)
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({ reason: 'damaged', message: expect.stringMatching(/position 8/) })
  })
})
