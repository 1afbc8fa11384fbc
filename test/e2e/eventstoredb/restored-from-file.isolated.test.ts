import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startDouble } from '../../double/index.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { eventually } from '../../support/service/world.js'

it('pauses retention and tells clients after a file was restored to an empty server', async () => {
  const emptyServer = await startDouble()
  onTestFinished(() => emptyServer.close())
  const { world, backups, rooms, run, get, hold, recordOldBroadcast } = await startRestorableWorld('eventstoredb')
  const file = `sqlite:${join(backups, 'copy.db')}`
  const migrate = async (from: string, to: string) => expect(await run(['migrate', '--from', from, '--to', to])).toMatchObject({ code: 0 })
  await recordOldBroadcast('held', 'ben')
  await rooms.create('hall').set('Prefer', 'wait=10').expect(200)
  await world.api('put', '/v1/consumers/warehouse').send({ from: 'start' }).expect(201)
  await world.restart({}, () => migrate(world.store.url, file))
  await hold({ roomId: 'held' })
  await rooms.changeOwner('hall', 'ben').set('Prefer', 'wait=10').expect(200)
  const { etag } = (await world.api('get', '/v1/rooms/hall')).headers

  await world.restart({ EVENT_STORE_URL: emptyServer.url, RETENTION_DAYS: '30' }, () => migrate(file, emptyServer.url))

  await rooms.changeOwner('hall', 'carla').set('Prefer', 'wait=10').expect(200)
  await rooms.destroy('hall').set('If-Match', etag).expect(412)
  expect(await get('/v1/consumers/warehouse')).toHaveProperty('restoredAt')
  await eventually(async () => (await get('/v1/status')).retention.pauseCause === 'events-lost')
  await get('/v1/rooms/held')
})
