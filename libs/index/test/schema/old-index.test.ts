import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, it } from 'vitest'
import { recordMigrationEvents } from '../support/migration-events.js'
import { createTempDirectory, getPageItems, openTempStore, startTestIndex, waitUntilCaughtUp } from '../support/open.js'

it('rebuilds the room index of an earlier release', async () => {
  const store = await openTempStore()
  await recordMigrationEvents(store)
  const file = join(createTempDirectory(), 'directory.db')
  {
    using db = new DatabaseSync(file)
    db.exec(readFileSync(new URL('../support/index-0.3.0.sql', import.meta.url), 'utf8'))
  }

  const roomIndex = await startTestIndex(store, { file })
  await waitUntilCaughtUp(roomIndex)

  expect(roomIndex.messages.join()).toContain('has format version 26')
  expect(getPageItems(roomIndex.listOnAirPeriods('show', { limit: 9 }))).toMatchObject([{ account: 'anna' }])
})
