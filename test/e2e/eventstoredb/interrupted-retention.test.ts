import { randomUUID } from 'node:crypto'
import { expect, it, onTestFinished } from 'vitest'
import { listUnfinishedRewrites } from '#ledger'
import { openStore } from '#ledger/open'
import { loadSettings } from '#platform/settings'
import { readInstanceFile } from '../../../libs/ledger/src/coverage/instance-file.js'
import { RewriteJournal } from '../../../libs/ledger/src/rewrite/rewrite-journal.js'
import { startTwoInstances } from '../../support/service/two-instances.js'

it.each([
  { owner: 'this instance', isOtherRunning: true, isEnded: true },
  { owner: 'the other instance', isOtherRunning: false, isEnded: true },
  { owner: 'an earlier release', isOtherRunning: false, isEnded: true },
  { owner: 'the other instance', isOtherRunning: true, isEnded: false },
  { owner: 'an earlier release', isOtherRunning: true, isEnded: false },
])('ends an untouched batch of $owner at startup only if nothing can be running it (%o)', async ({ owner, isOtherRunning, isEnded }) => {
  const { world, second, getEnv } = await startTwoInstances()
  const { store } = await openStore(loadSettings(getEnv()).eventStore)
  onTestFinished(store.close)
  const now = () => new Date().toISOString()
  const dataDir = { 'this instance': world.directory, 'the other instance': second.dataDir }[owner]
  if (!isOtherRunning) {
    await second.stop()
  }

  await world.restart({}, () =>
    new RewriteJournal(store, now).beginBatch(
      randomUUID(),
      'RoomsEmptied',
      now(),
      undefined,
      dataDir && readInstanceFile(dataDir)!.instance,
    ),
  )

  expect(await listUnfinishedRewrites(store)).toHaveLength(isEnded ? 0 : 1)
})
