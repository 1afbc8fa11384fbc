import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startRestorableServer } from '../../support/servers/restorable-server.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { buildKeyEntry } from '../../support/service/keys-file.js'
import { createWorld } from '../../support/service/world.js'
import { startTwoInstances } from '../../support/service/two-instances.js'

const start = async () => {
  const server = await startRestorableServer()
  return {
    server,
    ...(await startTwoInstances({ EVENT_STORE_URL: server.url, AUDIT_CHECKPOINT_INTERVAL_MS: '3600000', RETENTION_DAYS: '365' })),
  }
}

it('keeps the alarm about a lost checkpoint on every instance, also after restarts, until one acknowledges it', async () => {
  const { server, second, run, download, recordOldBroadcast, signCheckpoint, restartBoth, verify } = await start()
  await second.stop()
  const kept = await signCheckpoint()
  const rollBack = await server.backUp()
  await recordOldBroadcast('lost', 'benjamin')
  const lost = await signCheckpoint()

  await rollBack()
  await second.start()
  await expect.poll(async () => (await download('/v1/audit/export')).status, { interval: 250 }).toBe(409)
  await restartBoth(() => undefined)

  await second.api('get', '/v1/audit/export').expect(409)
  expect((await run(['doctor'])).stdout).toContain(`has a checkpoint of ${lost.size} events`)
  const { body } = await second.api('post', '/v1/audit/restores').send({ reason: 'Snapshot' }).expect(201)
  expect(body).toMatchObject({ checkpoint: { size: lost.size }, intactSize: kept.size })
  expect(await verify('', kept)).toMatchObject({ code: 0 })
  expect(await verify('', lost)).toMatchObject({ code: 1, stdout: expect.stringContaining('Snapshot') })
})

it('records a declared restore that new machines cannot detect, with its gap, and pauses retention', async () => {
  const { server, world, second, settings, backups, recordOldBroadcast, signCheckpoint, restartBoth, acknowledge, verify } = await start()
  const kept = await signCheckpoint()
  const lostSince = new Date().toISOString()
  let rollBack
  await restartBoth(async () => (rollBack = await server.backUp()))
  await recordOldBroadcast('lost', 'benjamin')
  const lost = await signCheckpoint()
  await restartBoth(async () => {
    await rollBack()
    settings.DATA_DIR = mkdtempSync(join(world.directory, 'new-'))
    second.dataDir = join(backups, 'new')
  })
  await recordOldBroadcast('later', 'annabelle', 'benjamin', 'cyrillus')
  expect((await signCheckpoint()).size).toBeGreaterThan(lost.size)
  await acknowledge('Snapshot').expect(409)

  const { body } = await world.api('post', '/v1/audit/restores').send({ reason: 'Snapshot', lostSince }).expect(201)

  expect(body).toMatchObject({ number: 1, checkpoint: null, intactSize: kept.size })
  expect((await second.api('get', '/v1/status')).body.retention).toMatchObject({ pauseCause: 'restored' })
  expect((await second.api('get', '/v1/coverage')).body.items).toContainEqual({
    from: lostSince,
    to: expect.any(String),
    cause: 'restored',
  })
  expect(await verify('', kept)).toMatchObject({ code: 0 })
  expect(await verify('', lost)).toMatchObject({ code: 1, stdout: expect.stringContaining('Snapshot') })
})

it('logs the removal of an API key again if the server loses it while the instance runs', async () => {
  const server = await startRestorableServer()
  const world = await createWorld({ EVENT_STORE_URL: server.url, DELIVERY_ALLOW: '127.0.0.1' })
  onTestFinished(() => world.close())
  const restartWithKeys = async (...ids: readonly string[]): Promise<void> => {
    writeFileSync(join(world.directory, 'keys.json'), JSON.stringify(ids.map((id) => buildKeyEntry(id, ['events:read', 'admin']))))
    await world.restart()
  }
  await restartWithKeys('operator', 'leaver')
  await world.anonymous
    .put('/v1/webhooks/theirs')
    .auth('leaver', { type: 'bearer' })
    .send({ url: `${world.url}/unused`, from: 'now' })
    .expect(201)
  const rollBack = await server.backUp()
  await restartWithKeys('operator')

  await rollBack()

  await expect
    .poll(async () => (await world.anonymous.get('/v1/webhooks/theirs').auth('operator', { type: 'bearer' })).body, { interval: 250 })
    .toMatchObject({ state: 'paused', removedKeys: ['leaver'] })
})

it('accepts a declared restore on SQLite too, but only with a time in the past', async () => {
  const { world, get } = await startRestorableWorld(undefined, { RETENTION_DAYS: '365' })
  const declare = (lostSince: unknown) => world.api('post', '/v1/audit/restores').send({ reason: 'Snapshot', lostSince })

  for (const lostSince of ['yesterday', '', null, {}, new Date(Date.now() + 3_600_000).toISOString()]) {
    expect((await declare(lostSince).expect(400)).text).toContain('lostSince')
  }
  expect((await get('/v1/status')).retention.pauseCause).not.toBe('restored')
  await declare(world.startedAt).expect(201)

  expect((await get('/v1/status')).retention.pauseCause).toBe('restored')
  expect((await get('/v1/coverage')).items).toMatchObject([{ from: world.startedAt, cause: 'restored' }])
})
