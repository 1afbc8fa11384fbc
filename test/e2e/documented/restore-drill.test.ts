import { spawnSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { callProgram } from '../../support/programs/call-program.js'
import { readCodeBlock, startExternalProgram, writeNpx } from '../../support/programs/documented-programs.js'
import { reportTransfer } from '../../support/steps/forwarding-steps.js'
import { programBuildDirectory, serve, waitForUrl } from '../../support/programs/program.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { buildTestSettings } from '../../support/service/test-settings.js'

/** Starts a ledger with a sink, a webhook, and a backend. The backup has deliveries waiting, which a copy would send again. */
const startProduction = async (store?) => {
  const ledger = await startRestorableWorld(store)
  const { world, backups } = ledger
  let status = 503
  const acceptedBodies = []
  const receiver = await startReceiver(({ body }) => {
    if (status === 200) {
      acceptedBodies.push(body)
    }
    return status
  })
  onTestFinished(receiver.close)
  const sink = join(backups, 'sink')
  mkdirSync(sink)
  const targets = { AUDIT_CHECKPOINT_SINK: sink, LIVE_CALLBACK_FORWARD_URL: receiver.url }
  await world.restart(targets)
  await world.api('put', '/v1/webhooks/hook').send({ url: receiver.url, from: 'now' }).expect(201)
  await reportTransfer(world, 'hall', 'anna')
  await ledger.backUp()
  status = 200
  await reportTransfer(world, 'hall', 'ben')
  await expect.poll(() => acceptedBodies).toHaveLength(4)
  await world.api('get', '/v1/audit/export').expect(200)
  const settings = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, ...targets }
  return { ...ledger, targets, settings, acceptedBodies, backup: join(backups, 'backup') }
}

withRequiredPrograms(['curl', 'unshare', 'ip'], 'the restore drill', () => {
  const allowsNamespaces = spawnSync('unshare', ['--map-root-user', '--net', 'ip', 'link', 'set', 'lo', 'up']).status === 0

  it.runIf(allowsNamespaces).each(['sqlite', 'eventstoredb'])('looks up a room, and leaves production on %s alone', async (store) => {
    const { world, backups, backup, settings, targets, acceptedBodies, get, run } = await startProduction(store)
    const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`)
    writeFileSync(join(backups, '.env'), lines.join(''))
    await writeNpx(backups, programBuildDirectory)
    const drill = await readCodeBlock('docs/how-to/back-up-and-restore.md', 'unshare')
    const env = { ...settings, PATH: `${backups}:${process.env['PATH']}`, backup, room: 'hall' }

    const shell = startExternalProgram('sh', ['-euc', drill], { cwd: backups, env })
    onTestFinished(() => shell.kill())
    await shell.ended

    expect(shell.output()).toMatch(/^\{"roomId":"hall".*"owner":"anna".*\}$/m)
    expect(acceptedBodies).toHaveLength(4)
    expect(await get('/v1/rooms/hall')).toMatchObject({ owner: 'ben' })
    expect((await run(['doctor'], targets)).stdout).toMatch(/^ok +sink[^]*^ok +audit log/m)
    await world.restart(targets)
    await world.api('get', '/v1/audit/export').expect(200)
  })
})

it('names a started copy as a cause of a conflicting sink, and signs again with a new sink', async () => {
  const { world, backups, backup, settings, targets, get, run } = await startProduction()
  const copySettings = {
    ...settings,
    DATA_DIR: join(backups, 'copy'),
    EVENT_STORE_URL: `sqlite:${backups}/copy/ledger.db`,
    LOG_LEVEL: 'info',
  }
  expect(await callProgram(['restore', backup, '--reason', 'Drill'], copySettings, backups)).toMatchObject({ code: 0 })
  const copy = serve(backups, copySettings)
  onTestFinished(() => copy.kill('SIGKILL'))
  const copyExport = await fetch(`${await waitForUrl(copy)}/v1/audit/export`, { headers: { Authorization: `Bearer ${world.secret}` } })
  await copyExport.text()
  copy.kill('SIGTERM')
  await copy.ended
  await world.restart(targets)
  await world.api('get', '/v1/audit/export').expect(409)

  expect((await run(['doctor'], targets)).stdout).toMatch(/^fix +sink .*a started copy.*new, empty sink/m)

  const newSink = { AUDIT_CHECKPOINT_SINK: join(backups, 'new-sink') }
  mkdirSync(newSink.AUDIT_CHECKPOINT_SINK)
  await world.restart(newSink)
  await world.api('get', '/v1/audit/export').expect(200)
  expect((await run(['doctor'], newSink)).stdout).not.toMatch(/^fix +(sink|audit log)/m)
  expect((await get('/v1/audit/restores')).items).toEqual([])
})
