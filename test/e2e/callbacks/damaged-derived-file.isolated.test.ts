import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, it } from 'vitest'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'

const startedAt = Date.now() - 3_600_000
const erasedCreate = buildCreateCallback('live_annabelle', 'annabelle', startedAt)
const keptCallback = { CallbackCommand: 'Live.CallbackAfterSomethingNew', RoomId: 'hall', EventTime: startedAt }

it.each([
  ['records a new room', buildCreateCallback('hall', 'ben', startedAt + 5_000), ['hall', 'live_erased:1']],
  ['ignores a repeated callback of an erased account', erasedCreate, ['live_erased:1']],
  ['accepts a kept callback', keptCallback, []],
])('%s while the audit tables are damaged', async (_, callback, roomIds) => {
  const { world, erase, get, listRoomIds, signCheckpoint } = await startRestorableWorld()
  await world.restart({ LIVE_CALLBACK_KEEP: keptCallback.CallbackCommand, LIVE_CALLBACK_INBOX_MB: '0' })
  if (callback !== keptCallback) {
    await sendCallbacks(world, erasedCreate, buildDestroyCallback('live_annabelle', startedAt + 1_000))
    await erase('annabelle')
  }
  await signCheckpoint()
  const db = new DatabaseSync(join(world.directory, 'derived/audit.db'), { timeout: 10_000 })
  db.exec('DROP TABLE event_ids')
  db.close()

  await world.callback(callback).expect(200)

  expect(await listRoomIds()).toEqual(roomIds)
  expect((await get('/v1/quarantine')).items).toEqual([])
})
