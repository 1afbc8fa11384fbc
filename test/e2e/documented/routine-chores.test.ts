import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { expect, it, onTestFinished } from 'vitest'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, token } from '../../support/service/world.js'

const createSecret = () => randomBytes(32).toString('hex')
const confirmed = { Prefer: 'wait=10' }

const start = async (settings = {}) => {
  const env = { PORT: String(await findFreePort()), ...settings }
  const world = await createWorld(env)
  onTestFinished(() => world.close())
  return { world, rooms: createRoomSteps(world), run: createAuditSteps(world, env).run }
}

it('doctor notices each vendor credential that differs in the running service, until it is restarted', async () => {
  const { world, run } = await start()
  const finding = /^fix +service .*[Rr]estart/m
  expect((await run(['doctor'])).stdout).not.toMatch(finding)

  for (const name of ['LIVE_SECRET_KEY', 'LIVE_ADMIN_ACCOUNT', 'LIVE_CALLBACK_TOKEN', 'LIVE_CALLBACK_PATH_SECRET']) {
    const secret = createSecret().slice(0, 32)
    await world.restart({ [name]: secret })

    expect(await run(['doctor']), name).toMatchObject({ code: 1, stdout: expect.stringMatching(finding) })
    expect((await run(['doctor'], { [name]: secret })).stdout).not.toMatch(finding)
    expect((await world.anonymous.get('/health/ready')).text).not.toContain(secret)
  }
})

it('records callbacks at every step of rotating the token and the path secret', async () => {
  const [oldPath, newPath, newToken] = [createSecret(), createSecret(), createSecret()]
  const { world, rooms, run } = await start({ LIVE_CALLBACK_PATH_SECRET: oldPath })
  const sendWithOldSecrets = (path: string) =>
    world.callback(buildCreateCallback('late', 'anna', Date.now()), { path: `/callbacks/live/${path}` })
  const bothSecrets = { LIVE_CALLBACK_TOKEN: `${newToken},${token}`, LIVE_CALLBACK_PATH_SECRET: `${newPath},${oldPath}` }

  await world.restart(bothSecrets)
  await rooms.create('before').set(confirmed).expect(200)
  expect((await run(['doctor'], bothSecrets)).stdout).toMatch(/^ok +connection/m)
  expect(await run(['connect', '--url', world.url, '--yes', '--wait', '0'], bothSecrets)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Updated'),
  })
  await rooms.create('after').set(confirmed).expect(200)
  await sendWithOldSecrets(oldPath).expect(200)
  expect((await world.api('get', '/v1/coverage')).body.items.filter(({ cause }) => cause !== 'not-running')).toEqual([])
  await sendWithOldSecrets('').expect(403)

  await world.restart({ LIVE_CALLBACK_TOKEN: newToken, LIVE_CALLBACK_PATH_SECRET: newPath })
  await sendWithOldSecrets(oldPath).expect(403)
  await sendWithOldSecrets(newPath).expect(401)
})

it('continues from a copy of the stopped data directory without recording a restore', async () => {
  const { world, rooms, backups: newDirectory, get, listRoomIds, signCheckpoint, verify } = await startRestorableWorld()
  await rooms.create('hall').set(confirmed).expect(200)
  const checkpoint = await signCheckpoint()

  await world.restart({ DATA_DIR: newDirectory, EVENT_STORE_URL: `sqlite:${newDirectory}/room-ledger.db`, RETENTION_DAYS: '30' }, () =>
    execFileSync('sh', ['-c', 'tar -C "$0" -c . | tar -C "$1" -x', world.directory, newDirectory]),
  )

  expect(await listRoomIds()).toEqual(['hall'])
  expect((await get('/v1/coverage')).items.filter(({ cause }) => cause !== 'not-running')).toEqual([])
  expect((await get('/v1/status')).retention).not.toHaveProperty('pauseCause')
  expect(await verify('', checkpoint)).toMatchObject({ code: 0 })
})
