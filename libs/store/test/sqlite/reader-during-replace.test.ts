import { readdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { openStoreFile } from '../../src/sqlite/open-file.js'
import { createFilledStore } from './filled-store.js'

describe('a backup that starts while the database file is being replaced', () => {
  it('reads the new file, and does not keep the store from reopening it', async () => {
    const path = await createFilledStore()
    const file = await openStoreFile(path, { maxInlineBytes: Infinity, waitMs: 600_000 })
    onTestFinished(() => file.close(true))
    file.db.prepare('VACUUM INTO ?').run(`${path}-new`)
    using backup = new DatabaseSync(path, { readOnly: true, open: false })
    const oldConnection = file.db
    // The store closes it after the rename, and just before it opens the new file.
    vi.spyOn(oldConnection, 'close').mockImplementationOnce(() => {
      oldConnection.close()
      backup.open()
      backup.exec('BEGIN; SELECT count(*) FROM events')
    })

    expect(file.replaceWith(`${path}-new`)).toBe(true)

    expect(file.db.prepare('DELETE FROM events').run().changes).toBe(40)
    expect(backup.prepare('SELECT * FROM events').all()).toHaveLength(40)
    expect(readdirSync(dirname(path)).filter((name) => name.includes('-new'))).toEqual([])
  })
})
