import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { startReceiver } from '../../../test/support/servers/receiver.js'
import { buildTestSettings } from '../../../test/support/service/test-settings.js'
import { createWorld, type World } from '../../../test/support/service/world.js'
import { lockBackup } from '../src/backup/partial-backup.js'

let world: World
const directory = mkdtempSync(join(tmpdir(), 'room-ledger-maintenance-'))
beforeAll(async () => {
  world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' }, {}, 'sqlite')
})
afterAll(async () => {
  await world.close()
  rmSync(directory, { recursive: true })
})
const run = (...args: readonly string[]) =>
  callProgram(
    args,
    { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, PORT: new URL(world.url).port },
    directory,
  )

it.each([
  ['2026-03-01 07:00:00', 'receivedAt', '2026-03-01T10:00:00.000Z', ''],
  ['2026-02-28T20:00:00', 'time', '2026-03-01T10:00:00.000Z', ''],
  ['2026-02-28 19:00:00', 'receivedAt', '2026-02-28T19:00:00.000Z', '1 line had an implausible time'],
  ['2026-03-01T07:00:00Z', 'receivedAt', '2026-03-01T07:00:00.000Z', '1 line had an implausible time'],
])('dates an imported change with %s in %s at %s', async (time, field, since, warning) => {
  const RoomId = time.replaceAll(/\W/g, '')
  const body = {
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId,
    EventTime: 1772359200000,
    OriginalOwner_Account: 'anna',
    CurrentOwner_Account: 'ben',
  }
  writeFileSync(join(directory, 'callbacks'), JSON.stringify({ [field]: time, body }))
  writeFileSync(join(directory, 'key'), world.secret)

  const { stderr } = await run('import', 'callbacks', '--service', world.url, '--key-file', 'key')

  expect(/Warning: ([^,]*)/.exec(stderr)?.[1] ?? '').toBe(warning)
  expect((await world.api('get', `/v1/rooms/${RoomId}/owners`)).body.items.at(-1)).toMatchObject({ to: 'ben', since })
})

it('replaces an interrupted backup, but neither a running nor a complete one', async () => {
  const backup = join(directory, 'interrupted')
  mkdirSync(backup)
  for (const name of ['.gitignore', 'room-ledger.db.part', 'room-ledger.db.part-journal']) {
    writeFileSync(join(backup, name), '*\n')
  }
  {
    using _lock = lockBackup(backup)
    expect(await run('backup', backup)).toMatchObject({ code: 1, stderr: expect.stringContaining('Another backup') })
  }

  expect(await run('backup', backup)).toMatchObject({ code: 0 })
  expect(await run('backup', backup)).toMatchObject({ code: 1 })
  expect(readdirSync(backup).filter((name) => name.startsWith('room-ledger'))).toEqual(['room-ledger.db'])
})

it('names a webhook that outlives its key, and the subscribers that a restore affects', async () => {
  const receiver = await startReceiver()
  onTestFinished(() => receiver.close())
  const { stdout: secret } = await run('keys', 'add', 'partner', '--scopes', 'events:read')
  await world.restart()
  const created = await world.anonymous
    .put('/v1/webhooks/crm')
    .auth(secret.trim(), { type: 'bearer' })
    .send({ url: receiver.url, from: 'now' })
  expect(created.body.keyRemoved).toBe(false)
  await world.api('put', '/v1/consumers/warehouse').send({ from: 'start' })
  await run('backup', 'backup')
  await world.api('put', '/v1/consumers/later').send({ from: 'start' })

  expect((await run('keys', 'remove', 'partner')).stdout).toContain('The webhook crm depends on the API key partner')
  await world.restart({}, async () => {
    const { stdout } = await run('restore', 'backup', '--move-to', 'old')
    expect(stdout).toMatch(/reload their data:\n {2}webhook crm .* delivers.*\n {2}consumer warehouse\n {2}consumer later/)
  })

  expect((await world.api('get', '/v1/webhooks/crm')).body.keyRemoved).toBe(true)
  const { stdout: findings } = await run('doctor')
  expect(findings).toMatch(/^note +webhooks +crm .* partner/m)
  expect(findings).toMatch(/^note +metrics .*metrics:read/m)
})

it('counts the values that an import leaves out, but not those of a duplicate', async () => {
  const RoomInfo = { RoomId: 'mistyped', Owner_Account: 'anna', RoomName: ['Morning'], IsPublicVisible: 'perhaps' }
  const line = JSON.stringify({ CallbackCommand: 'Live.CallbackAfterCreateRoom', EventTime: Date.now() - 1_000, RoomInfo })
  writeFileSync(join(directory, 'mistyped.ndjson'), `${line}\n${line}\n`)
  writeFileSync(join(directory, 'import.key'), world.secret)

  const { code, stdout } = await run('import', 'mistyped.ndjson', '--service', world.url, '--key-file', 'import.key')

  expect([code, stdout]).toEqual([0, expect.stringMatching(/^1 recorded, 1 duplicate, .* 2 values had the wrong type and were left out/)])
})

it('has one remedy for the ID of another application, whether or not the service runs', async () => {
  await world.api('get', '/v1/audit/checkpoints')
  const env = {
    ...buildTestSettings(world.directory, world.sandbox.url),
    ...world.store.env,
    LIVE_SDK_APP_ID: '1400009999',
    LEDGER_ORIGIN: '',
  }
  const expectOneRemedy = async (): Promise<void> => {
    const { stdout } = await callProgram(['doctor'], env, directory)
    expect(stdout).toMatch(/^fix +store +LIVE_SDK_APP_ID is 1400009999/m)
    expect(stdout).not.toMatch(/^fix .*LEDGER_ORIGIN/m)
  }

  await world.restart({}, expectOneRemedy)
  await expectOneRemedy()
})

it('names PROXY_HOLDS_CALLBACKS only if nothing holds callbacks during a restart', async () => {
  const env = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, PROXY_HOLDS_CALLBACKS: '' }
  const isNamed = async () => (await callProgram(['doctor'], env, directory)).stdout.includes('PROXY_HOLDS_CALLBACKS=true')

  await world.restart({ PROXY_HOLDS_CALLBACKS: '' })
  expect(await isNamed()).toBe(true)
  await world.restart()
  expect(await isNamed()).toBe(false)
})

it('reports an unusable sink before the first start', async () => {
  const { stdout } = await callProgram(['doctor'], { AUDIT_CHECKPOINT_SINK: join(world.directory, 'keys.json', 'sink') }, directory)

  expect(stdout).toMatch(/^fix +sink .*is not a directory/m)
})
