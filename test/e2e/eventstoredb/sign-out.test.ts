import { join } from 'node:path'
import request from 'supertest'
import { expect, it, onTestFinished } from 'vitest'
import { startService } from '../../../apps/service/src/startup/start.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld } from '../../support/service/world.js'

it('ends a session on every instance at once and after a restart, and keeps other sessions', async () => {
  const world = await createWorld({}, {}, 'eventstoredb')
  onTestFinished(() => world.close())
  const settings = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env }
  const second = await startService({ ...settings, DATA_DIR: join(world.directory, 'second'), LOG_LEVEL: 'fatal' })
  onTestFinished(() => second.stop())
  const signIn = async () =>
    (await world.anonymous.post('/session').send({ apiKey: world.secret })).headers['set-cookie']![0]!.split(';')[0]!
  const getStatus = async (url: string, cookie: string) => (await request(url).get('/v1/consumers').set('Cookie', cookie)).status
  const [cookie, otherCookie] = [await signIn(), await signIn()]
  expect(await getStatus(second.url, cookie)).toBe(200)

  await world.anonymous.delete('/session').set('Cookie', cookie).expect(204)

  expect([await getStatus(second.url, cookie), await getStatus(second.url, otherCookie)]).toEqual([401, 200])
  await request(second.url).delete('/session').set('Cookie', cookie).expect(204)
  await world.restart()
  expect(await getStatus(world.url, cookie)).toBe(401)
})
