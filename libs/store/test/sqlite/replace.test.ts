import { execFile } from 'node:child_process'
import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createCompactedCopy } from '#store/sqlite-file'
import { openSqliteEventLog, openSqliteEventStore } from '../../src/sqlite/index.js'
import { copyNewEvents, openStoreFile } from '../../src/sqlite/open-file.js'
import { checkIntegrity } from '../../src/sqlite/integrity.js'
import { appendOk, collect, numberedEvents } from '../support/store-fixture.js'
import { createFilledStore } from './filled-store.js'
import { createDirectoryForTest } from './temporary-directory.js'

describe('replacing the database file while other threads use it', () => {
  it('waits for a running integrity check to finish', async () => {
    const path = await createFilledStore()
    const copy = `${path}-copy`
    const file = await openStoreFile(path, { maxInlineBytes: 0, waitMs: 0 })
    onTestFinished(() => file.close(true))
    file.db.prepare('VACUUM INTO ?').run(copy)
    const onChecked = vi.fn<(corruption: string | undefined) => void>()
    void file.corruption.then(onChecked)
    // The timer that starts the integrity check was created before the timer of `pause`, so the check starts first.
    do {
      await pause(0)
    } while (!file.replaceWith(copy))
    expect(onChecked).toHaveBeenCalledWith(undefined)
  })

  it('adds the events that a copy has missed in pages, and the rest during the replacement', async () => {
    const path = await createFilledStore()
    const copy = `${path}-copy`
    const store = await openSqliteEventStore(path)
    await createCompactedCopy(path, copy, new AbortController().signal)
    await appendOk(store, 'room-new', numberedEvents(25))
    await store.close()
    const file = await openStoreFile(path, { maxInlineBytes: Infinity, waitMs: 600_000 })
    onTestFinished(() => file.close(true))
    const readRows = () => file.db.prepare('SELECT * FROM events').all()
    const rows = readRows()

    expect([copyNewEvents(file.db, copy, 10), copyNewEvents(file.db, copy, 10)]).toEqual([10, 10])
    expect(file.replaceWith(copy)).toBe(true)

    expect(readRows()).toEqual(rows)
  })

  it('makes the integrity check throw an error rather than report corruption if the file is locked or missing', async () => {
    const path = await createFilledStore()
    using lockHolder = new DatabaseSync(path)
    lockHolder.exec('PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE')
    expect(() => checkIntegrity({ path })).toThrow('locked')
    expect(() => checkIntegrity({ path: `${path}-away` })).toThrow('unable to open')
  })

  it('loses no events and causes no errors while another thread keeps reopening the file', async () => {
    const path = await createFilledStore()
    const [loader, child] = ['../../../../test/support/programs/run-typescript.mjs', 'replacing-child.ts'].map((name) =>
      join(import.meta.dirname, name),
    )
    await promisify(execFile)(process.execPath, ['--conditions=source', '--import', loader!, child!, path], { timeout: 240_000 })
    const store = await openSqliteEventStore(path)
    onTestFinished(() => store.close())
    expect(await collect(store.readAll())).toHaveLength(40)
  })

  it('causes queries on the old file to fail with an error that tells the caller to reopen it', async () => {
    const path = await createFilledStore()
    const store = await openSqliteEventStore(path)
    onTestFinished(() => store.close())
    const otherProgram = new DatabaseSync(path)
    const countEvents = otherProgram.prepare('SELECT count(*) AS events FROM events')
    expect(countEvents.get()).toEqual({ events: 40 })

    await store.compact()
    await appendOk(store, 'room-new', numberedEvents(1))

    expect(() => countEvents.get()).toThrow(/file was replaced .* reopen it/)
    otherProgram.close()
    using reopened = new DatabaseSync(path, { readOnly: true })
    expect(reopened.prepare('SELECT count(*) AS events FROM events').get()).toEqual({ events: 41 })
  })

  it('keeps a reader up to date if the store was created in a symlinked directory', async () => {
    const link = join(createDirectoryForTest(), 'link')
    symlinkSync(createDirectoryForTest(), link)
    const store = await openSqliteEventStore(join(link, 'store.db'))
    onTestFinished(() => store.close())
    const reader = openSqliteEventLog(join(link, 'store.db'))
    onTestFinished(() => reader.close())
    await store.compact()
    await appendOk(store, 'room-1', numberedEvents(3))
    await expect.poll(() => collect(reader.readAll())).toHaveLength(3)
  })
})
