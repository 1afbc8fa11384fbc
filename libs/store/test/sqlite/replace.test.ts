import { execFile } from 'node:child_process'
import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { openSqliteEventLog, openSqliteEventStore } from '../../src/sqlite/index.js'
import { openStoreFile } from '../../src/sqlite/open-file.js'
import { checkIntegrity } from '../../src/sqlite/soundness.js'
import { appendOk, collect, numberedEvents } from '../store-fixture.js'
import { createFilledStore } from './filled-store.js'
import { createDirectoryForTest } from './temporary-directory.js'

describe('a file that other threads open while it is replaced', () => {
  it('given the search for damage has begun, then the file is replaced only after it', async () => {
    const path = await createFilledStore()
    const copy = `${path}-copy`
    const file = await openStoreFile(path, { maxInlineBytes: 0, waitMs: 0 })
    onTestFinished(() => file.close(true))
    file.db.prepare('VACUUM INTO ?').run(copy)
    const searched = vi.fn<(flaw: string | undefined) => void>()
    void file.corruption.then(searched)
    // The timer that begins the search is older than this one, and fires first.
    do {
      await pause(0)
    } while (!file.replaceWith(copy))
    expect(searched).toHaveBeenCalledWith(undefined)
  })

  it('given the search finds the file locked or away, then it fails, and reports no damage', async () => {
    const path = await createFilledStore()
    using holder = new DatabaseSync(path)
    holder.exec('PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE')
    expect(() => checkIntegrity({ path })).toThrow('locked')
    expect(() => checkIntegrity({ path: `${path}-away` })).toThrow('unable to open')
  })

  it('given a thread that opens it all the time, then neither fails, and all events are there', async () => {
    const path = await createFilledStore()
    const [loader, child] = ['../../../../test/support/run-typescript.mjs', 'replacing-child.ts'].map((name) =>
      join(import.meta.dirname, name),
    )
    await promisify(execFile)(process.execPath, ['--conditions=source', '--import', loader!, child!, path], { timeout: 240_000 })
    const store = await openSqliteEventStore(path)
    onTestFinished(() => store.close())
    expect(await collect(store.readAll())).toHaveLength(40)
  })

  it('given a new store in a folder that is a link, then a log beside it gets what is appended afterwards', async () => {
    const link = join(createDirectoryForTest(), 'link')
    symlinkSync(createDirectoryForTest(), link)
    const store = await openSqliteEventStore(join(link, 'store.db'))
    onTestFinished(() => store.close())
    const beside = openSqliteEventLog(join(link, 'store.db'))
    onTestFinished(() => beside.close())
    await store.compact!()
    await appendOk(store, 'room-1', numberedEvents(3))
    await expect.poll(() => collect(beside.readAll())).toHaveLength(3)
  })
})
