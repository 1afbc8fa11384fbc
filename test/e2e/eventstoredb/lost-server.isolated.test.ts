import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { openLedger } from '#ledger/open'
import { loadSettings } from '#platform/settings'
import { startService } from '../../../apps/service/src/startup/start.js'
import { getPrefixFilePath } from '../../../libs/ledger/src/open/last-used-prefix.js'
import { serve } from '../../support/programs/program.js'
import { startRestorableServer } from '../../support/servers/restorable-server.js'
import { sendCreateCallback } from '../../support/vendors/send-create-callback.js'
import { collectMessages } from '../../support/service/test-logger.js'
import { readServerEvents } from '../../support/service/test-store.js'
import { createPrefix, startTwoInstances } from '../../support/service/two-instances.js'

const slowly = { interval: 250 }

const start = async () => {
  const server = await startRestorableServer()
  const replaceWithEmptyServer = await server.backUp()
  const steps = await startTwoInstances({ EVENT_STORE_URL: server.url })
  await steps.recordOldBroadcast('kept', 'benjamin')
  await steps.backUp()
  return {
    ...steps,
    replaceWithEmptyServer,
    readServer: (prefix = '') => readServerEvents(server.url, `${steps.settings['EVENT_STORE_PREFIX']}.${prefix}`),
    restoreBackup: async () =>
      expect(await steps.run(['restore', join(steps.backups, 'backup'), '--reason', 'Server lost'])).toMatchObject({ code: 0, stderr: '' }),
  }
}

it.each(['running', 'stopped'])('keeps both inboxes out of an empty server, until a restore while the instances are %s', async (state) => {
  const { world, second, get, readServer, restoreBackup, restartBoth, listRoomIds, verify, ...steps } = await start()

  await steps.replaceWithEmptyServer()
  await sendCreateCallback(world.url, 'first')
  await sendCreateCallback(second.url, 'second')

  // An erasure first tries to drain the inbox.
  for (const instance of [world, second]) {
    await instance.api('post', '/v1/erasures').send({ account: 'annabelle', reason: 'Requested' }).expect(503)
    expect((await instance.api('get', '/v1/callbacks').expect(200)).body.inbox.waiting).toBe(1)
    await instance.api('get', '/health/ready').expect(503)
    await instance.api('get', '/v1/rooms/kept').expect(503)
  }
  await (state === 'running' ? restoreBackup() : restartBoth(restoreBackup))

  await expect.poll(listRoomIds, slowly).toEqual(['first', 'kept', 'second'])
  expect((await readServer('room-')).filter(({ type }) => type === 'RoomCreated')).toHaveLength(3)
  expect((await get('/v1/status')).checkpoint.refused).toBeNull()
  expect(await verify()).toMatchObject({ code: 0 })
})

it('reports its inbox if the server is lost right after a write', async () => {
  const { world, get, recordOldBroadcast, replaceWithEmptyServer } = await start()

  // The server is usually gone before the room index has read this write. `/v1/callbacks` is then slow, because it waits for the index.
  await recordOldBroadcast('last', 'benjamin')
  await replaceWithEmptyServer()
  await sendCreateCallback(world.url, 'waiting')

  expect((await get('/v1/callbacks')).inbox.waiting).toBe(1)
})

it('accepts callbacks after a restart beside the empty server, and becomes ready after the restore', async () => {
  const { world, second, getEnv, run, readServer, restoreBackup, replaceWithEmptyServer } = await start()
  await second.stop()
  await replaceWithEmptyServer()

  const program = serve(world.directory, { ...getEnv(), DATA_DIR: second.dataDir, LOG_LEVEL: 'info' })
  onTestFinished(() => program.kill('SIGKILL'))
  const [, url] = await program.waitForOutput(/accepting callbacks at (http\S+)/)
  await sendCreateCallback(url!, 'waiting')

  await expect.poll(program.stderr).toContain("does not have this instance's ledger")
  expect((await run(['doctor'])).stdout).toContain('run room-ledger restore')
  expect(await readServer()).toEqual([])
  await restoreBackup()
  await expect.poll(() => readServer('room-waiting'), slowly).not.toEqual([])
})

it('does not join the ledger that a new instance has begun on the empty server', async () => {
  const { world, second, backups, getEnv, run, get, readServer, replaceWithEmptyServer } = await start()
  await second.stop()
  await replaceWithEmptyServer()
  const newInstance = await startService({ ...getEnv(), DATA_DIR: join(backups, 'new') })
  onTestFinished(() => newInstance.stop())

  await sendCreateCallback(world.url, 'first')

  await world.api('post', '/v1/erasures').send({ account: 'annabelle', reason: 'Requested' }).expect(503)
  expect((await get('/v1/callbacks')).inbox.waiting).toBe(1)
  expect(await run(['erase', 'annabelle', '--reason', 'Requested'], { DATA_DIR: second.dataDir })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("does not have this instance's ledger"),
  })
  expect(await readServer('room-')).toEqual([])
})

it('refuses to drain a backlog into a ledger at another address', async () => {
  const { world, second, backups, getEnv } = await start()
  const otherLedger = { EVENT_STORE_URL: `sqlite:${join(backups, 'other', 'ledger.db')}`, EVENT_STORE_PREFIX: '' }
  await (await startService({ ...getEnv(), ...otherLedger, DATA_DIR: join(backups, 'other') })).stop()
  await second.stop()
  const inboxOnly = await startService({ ...getEnv(), DATA_DIR: second.dataDir }, { inboxOnly: true })
  await sendCreateCallback(inboxOnly.url, 'waiting').finally(() => inboxOnly.stop())

  await expect(second.start(otherLedger)).rejects.toThrow(/the callbacks in the inbox belong to/)

  await second.start()
  await expect.poll(async () => (await world.api('get', '/v1/rooms/waiting')).status, slowly).toBe(200)
})

it('announces a new ledger only if it starts one', async () => {
  const { second, getEnv } = await start()
  await second.stop()
  const env = { ...getEnv(), DATA_DIR: second.dataDir }
  const inboxOnly = await startService(env, { inboxOnly: true })
  await sendCreateCallback(inboxOnly.url, 'waiting').finally(() => inboxOnly.stop())
  const messages: string[] = []
  const open = () => openLedger(loadSettings({ ...env, EVENT_STORE_PREFIX: createPrefix() }), collectMessages(messages))
  // Without these files, only the backlog prevents a new ledger.
  rmSync(join(second.dataDir, 'derived'), { recursive: true })
  rmSync(getPrefixFilePath(second.dataDir))

  await expect(open()).rejects.toThrow(/the callbacks in the inbox belong to/)
  expect(messages.join()).not.toContain('Starting a new ledger')

  rmSync(join(second.dataDir, 'ledger.json'))
  await (await open()).store.close()
  expect(messages.join()).toContain('Starting a new ledger')
})
