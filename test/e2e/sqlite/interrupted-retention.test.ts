import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, it } from 'vitest'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { eventually } from '../../support/service/world.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'

it('removes expired data from the disk at the next start, if the service stopped before its compaction', async () => {
  const { world, readEvents, recordOldBroadcast } = await startRestorableWorld()
  await recordOldBroadcast('hall', 'annabelle')
  const file = join(world.directory, 'room-ledger.db')
  const reader = new DatabaseSync(file, { readOnly: true })
  // An open transaction keeps the compacted copy from replacing the file.
  await world.restart({ RETENTION_DAYS: '30' }, () => reader.exec('BEGIN; SELECT count(*) FROM events'))
  await eventually(async () => (await readEvents('retentionBatches')).length > 0)
  const { ino } = statSync(file)

  await world.restart({}, () => reader.close())

  await eventually(() => !existsSync(join(world.directory, 'compaction-due')))
  expect(statSync(file).ino).not.toBe(ino)
  await world.restart({}, () => expect(findFilesContaining(world.directory, 'annabelle')).toEqual([]))
})
