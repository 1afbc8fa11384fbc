import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { openStore } from '#ledger/open'
import { loadSettings } from '#platform/settings'
import { createSharedGrants } from '../../../apps/service/src/auth/shared-grants.js'
import { readStoreEvents } from '../../support/service/test-store.js'
import { startTwoInstances } from '../../support/service/two-instances.js'

it('expires session renewals, leaves them out of copies, and reports no problem with their streams', async () => {
  const { world, backups, settings, getEnv, run, get, backUp, recordOldBroadcast, listRoomIds } = await startTwoInstances()
  const { store } = await openStore(loadSettings(getEnv()).eventStore)
  onTestFinished(store.close)
  const grants = createSharedGrants(store)
  const sessionId = randomUUID()
  const [backup, copy] = [join(backups, 'backup', 'room-ledger.db'), join(backups, 'copy.db')]

  // Saving gives up after a timeout, which a busy machine can exceed.
  const saveAndInspect = () => grants.save(sessionId, 'sealed').then(() => store.inspectStream(`sessionGrant-${sessionId}`))
  await expect.poll(saveAndInspect).toEqual({ restriction: 'limited', firstRevision: 0 })

  await expect.poll(async () => (await grants.read(sessionId)).sealed).toBe('sealed')
  await recordOldBroadcast('hall', 'benjamin')
  await expect.poll(listRoomIds).toEqual(['hall'])
  expect(JSON.stringify([await get('/v1/status'), await run(['doctor'])])).not.toContain('sessionGrant')
  await backUp()
  await run(['migrate', '--from', world.store.url, '--from-prefix', settings['EVENT_STORE_PREFIX']!, '--to', `sqlite:${copy}`])
  for (const file of [backup, copy]) {
    expect(await readStoreEvents(`sqlite:${file}`, 'room-hall')).toHaveLength(2)
    expect(await readStoreEvents(`sqlite:${file}`, 'sessionGrant')).toEqual([])
  }
})
