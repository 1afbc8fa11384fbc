import { appendFileSync, existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { callProgram } from '../../../test/support/programs/call-program.js'

const flags = ['--url', 'https://ledger.test', '--vendor', 'Singapore', '--app-id', '1600012345', '--admin-account', 'ledger']
const compose = 'docker compose -f docker-compose.production.yml'
let directory: string
beforeEach(() => void (directory = realpathSync(mkdtempSync(join(tmpdir(), 'room-ledger-host-')))))
afterEach(() => rmSync(directory, { recursive: true }))

const run = (args: readonly string[], env = {}) => callProgram(args, env, directory)
const init = async (...args: string[]) =>
  expect(await run(['init', ...flags, ...args], { LIVE_SECRET_KEY: 'a key of the vendor' })).toMatchObject({ code: 0 })
const removeMarker = () =>
  writeFileSync(join(directory, '.env'), readFileSync(join(directory, '.env'), 'utf8').replace('CONTAINER_HAS_LEDGER=true', ''))
/** Fails without a ledger, and contacts nothing. */
const status = ['projections', 'status']

it.each([
  [['doctor'], 'exec service room-ledger doctor'],
  [['rotate-key'], 'exec service room-ledger rotate-key'],
  [['serve'], 'up --wait'],
  [['serve', '--inbox-only'], 'run --rm --detach --service-ports --name room-ledger-inbox service serve --inbox-only'],
  [['erase', 'zoe', '--reason', "Zoe's request"], `run --rm service erase zoe --reason 'Zoe'\\''s request'`],
  [['erase', '--file', 'people.csv', '--reason', 'Asked'], 'run --rm -v HERE:HERE service erase --file HERE/people.csv --reason Asked'],
  [['erase', '--file=people.csv', '--reason=Asked'], 'run --rm -v HERE:HERE service erase --file HERE/people.csv --reason=Asked'],
  [['adopt', 'rooms.txt'], 'run --rm -v HERE:HERE service adopt HERE/rooms.txt'],
  [['import', 'logs/a.json'], 'run --rm -v HERE/logs:HERE/logs service import HERE/logs/a.json'],
  [
    ['import', 'logs/a.json', '--erased=logs/b.txt'],
    'run --rm -v HERE/logs:HERE/logs service import HERE/logs/a.json --erased HERE/logs/b.txt',
  ],
  [['backup', 'backup', '--keep', '7'], 'run --rm -v HERE/backup:HERE/backup service backup HERE/backup --keep 7'],
  [['restore', '/backups/1'], 'run --rm -v /backups:/backups service restore /backups/1'],
  [['projections', 'rebuild', 'owner-trail'], 'run --rm service projections rebuild owner-trail'],
])('stops %j on the host of a Compose installation, and prints the command for the container', async (args, expected) => {
  await init('--compose')

  const result = await run(args)

  expect(result).toEqual({ code: 1, stdout: '', stderr: expect.stringContaining(`${compose} ${expected.replaceAll('HERE', directory)}\n`) })
  expect(existsSync(join(directory, 'data'))).toBe(false)
})

it.each([
  [['keys', 'list'], 'operator'],
  [['projections', 'list'], 'owner-trail'],
  [['restore', 'none', '--dry-run'], 'is not a backup'],
  [['adopt', 'none', '--service', 'none'], 'none cannot be read'],
])('lets %j run on the host, because it does not open the ledger', async (args, expectedOutput) => {
  await init('--compose')

  const { stdout, stderr } = await run(args)

  expect(stdout + stderr).toContain(expectedOutput)
  expect(stderr).not.toContain('docker')
})

it('stops nothing in the container, or once the ledger has moved to EventStoreDB', async () => {
  await init('--compose')

  expect((await run(status, { DATA_DIR: join(directory, 'volume') })).stderr).toContain('there is no such file')
  appendFileSync(join(directory, '.env'), 'EVENT_STORE_URL=esdb://server.test?tlsVerifyCert=false\n')
  expect((await run(status)).stderr).toContain('tlsVerifyCert=false has no effect')
})

it('warns in the Compose installation of an earlier release, and continues', async () => {
  await init('--compose')
  removeMarker()

  expect((await run(status)).stderr).toMatch(/^Warning: [^]*service projections status[^]*there is no such file/)
})

it('does not warn in an installation without Compose', async () => {
  await init()

  const { stderr } = await run(status)

  expect(stderr).toContain('there is no such file')
  expect(stderr).not.toContain('docker')
})
