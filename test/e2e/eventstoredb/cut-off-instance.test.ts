import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { startTcpProxy } from '../../support/faults/tcp-proxy.js'
import { createPrefix, startTwoInstances } from '../../support/service/two-instances.js'
import type { World } from '../../support/service/world.js'

/** Restarts the world's instance with a proxy in front of its store. */
const insertProxy = async (world: World) => {
  const proxy = await startTcpProxy(() => world.store.url)
  onTestFinished(() => proxy.close())
  await world.restart({ EVENT_STORE_URL: `esdb://${new URL(proxy.url).host}?tls=false` })
  return {
    cutOff: () => {
      proxy.setBlocked(true)
      proxy.resetConnections()
    },
    freeze: () => {
      proxy.setBlocked(true)
      proxy.discardTraffic()
    },
    reconnect: () => proxy.setBlocked(false),
  }
}

it('does not serve an account that another instance has erased meanwhile, and still reports its inbox', async () => {
  const { world, second, get, recordOldBroadcast, listRoomIds } = await startTwoInstances()
  const { cutOff, reconnect } = await insertProxy(world)
  await recordOldBroadcast('live_annabelle', 'annabelle')
  await expect.poll(listRoomIds).toEqual(['live_annabelle'])
  cutOff()

  await second.api('post', '/v1/erasures').send({ account: 'annabelle', reason: 'Requested' }).expect(202)

  const responses = await Promise.all(['/v1/rooms', '/v1/broadcasts', '/v1/rooms/live_annabelle'].map((path) => world.api('get', path)))
  expect(responses.map(({ status }) => status)).toEqual([503, 503, 503])
  expect(responses[0].body.type).toBe('/problems/store-unavailable')
  expect(JSON.stringify(await get('/v1/callbacks'))).not.toContain('annabelle')
  expect(await get('/v1/callbacks')).not.toHaveProperty('indexLag')
  reconnect()
  await expect.poll(listRoomIds).toEqual(['live_erased:1'])
})

it('keeps serving lists if it is the only instance', async () => {
  const { world, recordOldBroadcast, listRoomIds } = await startRestorableWorld('eventstoredb', { EVENT_STORE_PREFIX: createPrefix() })
  const { cutOff } = await insertProxy(world)
  await recordOldBroadcast('hall', 'annabelle')
  await expect.poll(listRoomIds).toEqual(['hall'])

  cutOff()

  await world.api('get', '/v1/rooms/unknown').expect(503)
  expect(await listRoomIds()).toEqual(['hall'])
})

it.each(['cutOff', 'freeze'])('rejects all waiting reads together after %s, and recovers', async (fault) => {
  const { world, recordOldBroadcast, listRoomIds } = await startRestorableWorld('eventstoredb', { EVENT_STORE_PREFIX: createPrefix() })
  const connection = await insertProxy(world)
  await recordOldBroadcast('hall', 'annabelle')
  await expect.poll(listRoomIds).toEqual(['hall'])
  // One after another, these reads would take longer than the test may.
  const paths = ['', '/owners', '/history', `?at=${Date.now()}`].flatMap((suffix) => Array(8).fill(`/v1/rooms/hall${suffix}`))
  // These also wait for the access log, or stream their response.
  paths.push('/v1/audit/owner?roomId=hall', '/v1/audit/owner-changes', '/v1/audit/export', '/v1/consumers')
  const readAll = async () => {
    const responses = await Promise.all(paths.map((path) => world.api('get', path)))
    return new Set(responses.map(({ status, body, headers }) => `${status} ${body.type} ${'retry-after' in headers}`))
  }

  connection[fault]()

  const beforeOutageIsKnown = await readAll()
  const afterOutageIsKnown = await readAll()
  expect([...beforeOutageIsKnown, ...afterOutageIsKnown]).toEqual(Array(2).fill('503 /problems/store-unavailable true'))
  expect(await listRoomIds()).toEqual(['hall'])
  connection.cutOff()
  connection.reconnect()
  await expect.poll(async () => (await world.api('get', '/v1/rooms/hall')).status).toBe(200)
})

it('stays gone after the restore of a backup in which it was running', async () => {
  const { world, second, backups, backUp, run } = await startTwoInstances()
  const { cutOff } = await insertProxy(world)
  const { instance } = JSON.parse(readFileSync(join(world.directory, 'instance.json'), 'utf8'))
  const prefix = createPrefix()
  await backUp()
  cutOff()
  await second.api('delete', `/v1/instances/${instance}?reason=Lost`).expect(204)
  await second.stop()

  expect(await run(['restore', join(backups, 'backup'), '--to-prefix', prefix], { DATA_DIR: second.dataDir })).toMatchObject({ code: 0 })

  await second.start({ EVENT_STORE_PREFIX: prefix })
  const { items } = (await second.api('get', '/v1/coverage').expect(200)).body
  expect(items).toContainEqual(expect.objectContaining({ cause: 'instance-silent', to: expect.any(String) }))
})
