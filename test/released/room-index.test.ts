import { execFileSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { openSqliteEventStore } from '#store/sqlite'
import { createTempDirectory, getPageItems, startTestIndex } from '../../libs/index/test/support/open.js'

it('opens the room index of 0.11.0 without a rebuild, and filters its operations by kind', async () => {
  const home = createTempDirectory()
  execFileSync('tar', ['-xzf', join(import.meta.dirname, '6d89384.tgz'), '-C', home])
  const file = join(home, 'kept/derived/directory.db')
  // The seal has the file's exact modification time, which the archive does not keep.
  rmSync(`${file}-seal`)
  const store = await openSqliteEventStore(join(home, 'kept/room-ledger.db'))
  onTestFinished(() => store.close())

  const roomIndex = await startTestIndex(store, { file })

  expect(roomIndex.messages.join()).not.toContain('Rebuilding')
  const kinds = getPageItems(roomIndex.listOperations({ kind: ['change-owner'], limit: 50 })).map(({ kind }) => kind)
  expect(new Set(kinds)).toEqual(new Set(['change-owner']))
})
