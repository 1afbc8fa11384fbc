import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { createKeyFile } from '#audit'
import { startDouble } from '../double/index.js'
import { readCodeBlock, startExternalProgram } from '../support/programs/documented-programs.js'
import { findFreePort } from '../support/runner/free-port.js'
import { serve, waitForUrl } from '../support/programs/program.js'
import { createSandbox } from '../support/vendors/sandbox.js'
import { createApiCaller } from '../support/service/test-settings.js'
import { resolveCompose } from './support/compose.js'
import { root } from './support/compose-model.js'

const callApi = createApiCaller('trying-only-never-in-production')

/** Runs the service of docker-compose.yml as a process, with the double and a sandbox in place of the other containers. */
const startStack = async () => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-demo-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const server = await startDouble()
  onTestFinished(() => server.close())
  const { environment: defaults } = resolveCompose([]).services['service']!
  const sandbox = createSandbox({ sdkAppId: 1400000000, secretKey: defaults['LIVE_SECRET_KEY']!, adminAccounts: ['administrator'] })
  onTestFinished(() => sandbox.close())
  const hostSettings = {
    HOST: '127.0.0.1',
    TMPDIR: directory,
    DATA_DIR: join(directory, 'data'),
    API_KEYS_FILE: join(root, 'deploy/demo/api-keys.json'),
    AUDIT_SIGNING_KEY_FILE: join(directory, 'audit-key.pem'),
    EVENT_STORE_URL: server.url,
    LIVE_BASE_URL: await sandbox.listen(0),
  }
  createKeyFile(hostSettings.AUDIT_SIGNING_KEY_FILE)
  const PORT = String(await findFreePort())
  const url = `http://127.0.0.1:${PORT}`
  sandbox.setCallback(`${url}/callbacks/live`, defaults['LIVE_CALLBACK_TOKEN'])

  /** Resolves when the container's health check passes. */
  const up = async (variables = {}) => {
    const { environment, healthcheck } = resolveCompose([], 'docker-compose.yml', variables).services['service']!
    const program = serve(directory, { ...environment, ...hostSettings, PORT })
    onTestFinished(() => program.kill('SIGKILL'))
    await waitForUrl(program)
    const check = healthcheck!.at(-1)!.replace('http://127.0.0.1:3000', url)
    await expect
      .poll(() => startExternalProgram(process.execPath, ['-e', check], { env: { TMPDIR: directory } }).ended, { interval: 1_000 })
      .toEqual([0, null])
    return async () => {
      program.kill('SIGTERM')
      await program.ended
    }
  }
  const countBroadcasts = async () => (await callApi(`${url}/v1/broadcasts?limit=200`)).body.items?.length
  return { url, up, countBroadcasts }
}

it("becomes healthy with the demo rooms, on which the README's commands work", async () => {
  const { url, up, countBroadcasts } = await startStack()

  await up()

  expect((await callApi(`${url}/v1/rooms/maya-live`)).status).toBe(200)
  const commands = [await readCodeBlock('README.md', '"newOwner"'), await readCodeBlock('README.md', '/owners')].join('\n')
  const shell = startExternalProgram('sh', ['-euc', commands.replaceAll('http://127.0.0.1:3000', url)])
  await shell.ended
  const readOwners = async () => (await callApi(`${url}/v1/rooms/karaoke-night/owners`)).body.items.map(({ to }) => to)
  await expect.poll(readOwners).toEqual(['ben', 'carla', 'dora'])
  await expect.poll(countBroadcasts).toBeGreaterThan(100)
})

it('adds no demo data with your own keys file, or to a ledger that has a room', async () => {
  const { url, up, countBroadcasts } = await startStack()
  const down = await up({ ROOM_LEDGER_API_KEYS: 'deploy/demo/api-keys.json' })
  await callApi(`${url}/v1/rooms`, 'POST', { roomId: 'mine', owner: 'anna', seatTemplate: 'Karaoke' })
  await expect.poll(countBroadcasts).toBe(1)
  await down()

  await up()

  expect((await callApi(`${url}/v1/rooms/karaoke-night`)).status).toBe(404)
  await expect.poll(countBroadcasts).toBe(1)
})

it('passes the prefix that a restore asks for to every instance', () => {
  const { services } = resolveCompose(['cluster'], 'docker-compose.yml', { EVENT_STORE_PREFIX: 'restored1' })

  const prefixes = ['service', 'service-a', 'service-b'].map((name) => services[name]!.environment['EVENT_STORE_PREFIX'])
  expect(prefixes).toEqual(['restored1', 'restored1', 'restored1'])
})
