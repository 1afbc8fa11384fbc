import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it } from 'vitest'
import { numberedEvent } from '../support/store-fixture.js'
import { openSqliteEventStore } from '../../src/sqlite/index.js'
import { sqliteApplicationId, storeFormatVersion } from '../../src/sqlite/schema.js'
import { createDirectoryForTest } from './temporary-directory.js'

const makeDatabase = (path: string, sql: string) => {
  using db = new DatabaseSync(path)
  db.exec(sql)
}

/** Creates a file as a crash would leave it, with its last changes only in the write-ahead log. */
const createCrashedDatabase = (path: string, sql: string) => {
  using db = new DatabaseSync(`${path}.live`)
  db.exec(`PRAGMA journal_mode = WAL; PRAGMA wal_autocheckpoint = 0; CREATE TABLE t (n); ${sql}`)
  copyFileSync(`${path}.live`, path)
  copyFileSync(`${path}.live-wal`, `${path}-wal`)
}

describe('opening a file that is not a usable store', () => {
  it.each<{ name: string; make: (path: string) => void; reason: string; expectedMessage: RegExp }>([
    {
      name: 'a text file',
      make: (path) => writeFileSync(path, 'dear diary'),
      reason: 'notADatabase',
      expectedMessage: /not a SQLite database/,
    },
    {
      name: 'a large binary file',
      make: (path) => writeFileSync(path, Buffer.alloc(50_000, 0xa5)),
      reason: 'notADatabase',
      expectedMessage: /not a SQLite/,
    },
    {
      name: 'a database of another application',
      make: (path) => makeDatabase(path, 'CREATE TABLE t (n)'),
      reason: 'notOurs',
      expectedMessage: /not a Room Ledger store/,
    },
    {
      name: 'a database of another application that crashed',
      make: (path) => createCrashedDatabase(path, 'PRAGMA application_id = 7'),
      reason: 'notOurs',
      expectedMessage: /not a Room Ledger store/,
    },
    {
      name: 'a newer format',
      make: (path) =>
        makeDatabase(
          path,
          `CREATE TABLE t (n); PRAGMA application_id = ${sqliteApplicationId}; PRAGMA user_version = ${storeFormatVersion + 1}`,
        ),
      reason: 'newerFormat',
      expectedMessage: /newer release \(format 4; this release supports up to 3\)/,
    },
    {
      name: 'a newer format that is recorded only in the write-ahead log',
      make: (path) =>
        createCrashedDatabase(path, `PRAGMA application_id = ${sqliteApplicationId}; PRAGMA user_version = ${storeFormatVersion + 1}`),
      reason: 'newerFormat',
      expectedMessage: /newer release/,
    },
    {
      name: 'a store without an events table',
      make: (path) =>
        makeDatabase(
          path,
          `CREATE TABLE t (n); PRAGMA application_id = ${sqliteApplicationId}; PRAGMA user_version = 1; PRAGMA journal_mode = WAL`,
        ),
      reason: 'damaged',
      expectedMessage: /the events table is missing/,
    },
  ])('rejects $name and leaves it unchanged', async ({ make, reason, expectedMessage }) => {
    const path = join(createDirectoryForTest(), 'store.db')
    make(path)
    const readFiles = () => [path, `${path}-wal`].map((file) => (existsSync(file) ? readFileSync(file).toString('base64') : ''))
    const before = readFiles()
    await expect(openSqliteEventStore(path)).rejects.toThrow(
      expect.objectContaining({ name: 'UnusableStoreFileError', reason, message: expect.stringMatching(expectedMessage) }),
    )
    expect(readFiles()).toEqual(before)
    // The second attempt fails for the same reason, which shows that the lock was released.
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({ reason })
  })

  it('rejects a directory', async () => {
    const path = join(createDirectoryForTest(), 'store.db')
    mkdirSync(path)
    await expect(openSqliteEventStore(path)).rejects.toMatchObject({ name: 'UnusableStoreFileError', reason: 'notADatabase' })
  })

  it('rejects a path whose parent is a file', async () => {
    const directory = createDirectoryForTest()
    writeFileSync(join(directory, 'file'), '')
    await expect(openSqliteEventStore(join(directory, 'file', 'store.db'))).rejects.toMatchObject({
      name: 'UnusableStoreFileError',
      reason: 'inaccessible',
    })
  })

  it('creates no other files next to a rejected file', async () => {
    const directory = createDirectoryForTest()
    makeDatabase(join(directory, 'store.db'), 'CREATE TABLE t (n)')
    await expect(openSqliteEventStore(join(directory, 'store.db'))).rejects.toMatchObject({ reason: 'notOurs' })
    expect(readdirSync(directory)).toEqual(['store.db'])
  })
})

describe('opening a usable file', () => {
  it('accepts an empty file, and ignores temporary files left by an interrupted attempt to create the store', async () => {
    const path = join(createDirectoryForTest(), 'store.db')
    writeFileSync(path, '')
    writeFileSync(`${path}-new`, 'half made')
    const store = await openSqliteEventStore(path)
    expect(await store.append('room-1', [numberedEvent()], 'noStream')).toMatchObject({ ok: true, revision: 0 })
    await store.close()
  })

  it('allows only one open store per file, even through a symbolic link', async () => {
    const directory = createDirectoryForTest()
    const path = join(directory, 'store.db')
    const store = await openSqliteEventStore(path)
    symlinkSync(path, join(directory, 'other-name.db'))
    const inUse = { name: 'UnusableStoreFileError', reason: 'inUse', message: expect.stringContaining('in use by another process') }
    await expect(openSqliteEventStore(path)).rejects.toMatchObject(inUse)
    await expect(openSqliteEventStore(join(directory, 'other-name.db'))).rejects.toMatchObject(inUse)
    expect(await store.append('room-1', [numberedEvent()], 'noStream')).toMatchObject({ ok: true })
    await store.close()
    const reopenedStore = await openSqliteEventStore(join(directory, 'other-name.db'))
    expect(await reopenedStore.head()).toBe(1n)
    await reopenedStore.close()
  })
})
