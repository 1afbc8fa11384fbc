import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startRestorableServer } from '../../support/servers/restorable-server.js'
import { readServerEvents } from '../../support/service/test-store.js'
import { createWorld, type World } from '../../support/service/world.js'

const startWorld = async () => {
  const server = await startRestorableServer()
  const world = await createWorld({ EVENT_STORE_URL: server.url, AUDIT_CHECKPOINT_INTERVAL_MS: '3600000' }, {}, 'sqlite')
  onTestFinished(() => world.close())
  return { server, world }
}

const recordBroadcast = (world: World, owner: string) => {
  const start = Date.now() - 90 * 86_400_000
  return sendCallbacks(world, buildCreateCallback(`live_${owner}`, owner, start), buildDestroyCallback(`live_${owner}`, start + 1_000))
}

it('keeps the erasures in the backup, and can repeat a lost erasure without a restart', async () => {
  const { server, world } = await startWorld()
  const erase = (account: string) => world.api('post', '/v1/erasures').send({ account, reason: 'Requested' }).expect(202)
  const listOwners = async () => (await world.api('get', '/v1/rooms')).body.items?.map(({ owner }) => owner).toSorted()
  await recordBroadcast(world, 'annabelle')
  await recordBroadcast(world, 'benjamin')
  await erase('annabelle')
  const restore = await server.backUp()
  await erase('benjamin')

  await restore()

  await expect.poll(listOwners, { interval: 250 }).toEqual(['benjamin', 'erased:1'])
  await world.api('post', '/v1/erasures').send({ account: 'benjamin', reason: 'Requested' }).expect(409)
  await world.api('post', '/v1/retention/resume').send({ reason: 'No hold was lost' }).expect(200)
  await erase('benjamin')
  expect(await listOwners()).toEqual(['erased:1', 'erased:2'])
  await world.api('get', '/v1/rooms/live_benjamin').expect(404)
  expect((await world.api('get', '/v1/erasures')).body.items).toHaveLength(2)
})

it.each(['running', 'stopped'])('pauses retention without a sink if a restore loses a hold while the service is %s', async (state) => {
  const { server, world } = await startWorld()
  const retention = { RETENTION_DAYS: '30' }
  const readRetention = async () => (await world.api('get', '/v1/status')).body.retention
  await recordBroadcast(world, 'annabelle')
  const restore = await server.backUp()
  await world.api('post', '/v1/legal-holds').send({ roomId: 'live_annabelle', reason: 'Dispute' }).expect(201)
  await world.restart(retention)
  expect((await readRetention()).pauseCause).not.toBe('events-lost')

  await (state === 'running' ? restore() : world.restart(retention, restore))

  await expect.poll(readRetention, { interval: 250 }).toMatchObject({ pauseCause: 'events-lost', rooms: 0 })
  await world.api('get', '/v1/rooms/live_annabelle').expect(200)
})

it('pauses retention after the loss of a hold that no checkpoint has covered yet', async () => {
  const { server, world } = await startWorld()
  const restore = await server.backUp()
  await world.api('post', '/v1/legal-holds').send({ roomId: 'room', reason: 'Dispute' }).expect(201)
  await world.api('get', '/v1/legal-holds').expect(200)

  await restore()

  await expect.poll(() => readServerEvents(server.url, 'retentionPauses'), { interval: 500 }).not.toEqual([])
})

it('pauses retention after a restore even if the derived files were deleted, and only then', async () => {
  const { server, world } = await startWorld()
  const deleteDerivedFiles = () => rm(join(world.directory, 'derived'), { recursive: true })
  await recordBroadcast(world, 'annabelle')
  const restore = await server.backUp()
  await world.api('post', '/v1/legal-holds').send({ roomId: 'live_annabelle', reason: 'Dispute' }).expect(201)
  await world.restart({}, deleteDerivedFiles)
  expect(await readServerEvents(server.url, 'retentionPauses')).toEqual([])

  await world.restart({ RETENTION_DAYS: '30' }, () => deleteDerivedFiles().then(restore))

  expect((await world.api('get', '/v1/status')).body.retention).toMatchObject({ pauseCause: 'events-lost', rooms: 0 })
  await world.api('get', '/v1/rooms/live_annabelle').expect(200)
})
