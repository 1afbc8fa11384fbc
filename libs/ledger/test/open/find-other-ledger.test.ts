import { spawnSync } from 'node:child_process'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, it } from 'vitest'
import { openSqliteEventStore } from '#store/sqlite'
import { initializeLedger } from '../../src/index.js'
import { detectMisplacedLedger } from '../../src/open/index.js'

it('finds a misplaced ledger without releasing the locks that this process holds on it', async () => {
  await using cleanup = new AsyncDisposableStack()
  const { path: dataDir } = cleanup.use(mkdtempDisposableSync(join(tmpdir(), 'room-ledger-')))
  const path = join(dataDir, 'room-ledger.db')
  const store = await openSqliteEventStore(path)
  cleanup.defer(store.close)
  await initializeLedger(store, { sdkAppId: 1, isSandbox: false }, () => '2026-03-26T17:29:16.000Z')
  cleanup.use(new DatabaseSync(path)).exec('BEGIN IMMEDIATE')

  const eventStore = { kind: 'sqlite', path: join(dataDir, 'other.db') }
  const problem = await detectMisplacedLedger({ dataDir, eventStore, live: { sdkAppId: 1 } })

  expect(problem.message).toContain(`there is one at ${path}`)
  const beginWrite = "new (require('node:sqlite').DatabaseSync)(process.argv[1]).exec('BEGIN IMMEDIATE')"
  expect(spawnSync(process.execPath, ['-e', beginWrite, path], { encoding: 'utf8' }).stderr).toContain('database is locked')
})
