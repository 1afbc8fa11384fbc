import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { PassThrough } from 'node:stream'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { buildProductionChecklist, listEnvWarnings, loadSettings, withEnvFile } from '#platform/settings'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { createProgram } from '../src/program.js'

const secretKey = 'a vendor key with # and $'
const flags = ['--url', 'https://ledger.test', '--vendor', 'Singapore', '--app-id', '1600012345', '--admin-account', 'ledger']
let directory: string
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'room-ledger-init-'))))
afterEach(() => {
  vi.restoreAllMocks()
  rmSync(directory, { recursive: true })
})

const runInit = (...args: string[]) => callProgram(['init', ...args], { LIVE_SECRET_KEY: secretKey }, directory)
const withFlag = (name: string, value: string) =>
  flags.includes(name) ? flags.with(flags.indexOf(name) + 1, value) : [...flags, name, value]
const readVariables = () => withEnvFile({}, join(directory, '.env'))
const readModes = () => Object.fromEntries(readdirSync(directory).map((name) => [name, statSync(join(directory, name)).mode & 0o777]))

/** Simulates a terminal on which each answer is typed after its question has appeared. */
const typeAnswers = (answers: string[]): void => {
  const terminal = Object.assign(new PassThrough(), { isTTY: true })
  const typeNext = () => answers.length > 0 && terminal.write(answers.shift(), () => setImmediate(typeNext))
  terminal.once('resume', () => setImmediate(typeNext))
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(terminal)
}

it('writes private files that leave only the IP allowlist open on the checklist', async () => {
  const { code, stdout, stderr } = await runInit(...flags, '--sink', '/mnt/checkpoints')

  expect([code, stdout]).toEqual([0, expect.stringMatching(/^[\da-f]{64}\n$/)])
  expect(readModes()).toEqual({ '.env': 0o600, 'keys.json': 0o600, 'audit-key.pem': 0o600 })
  const settings = loadSettings(readVariables())
  expect(settings).toMatchObject({
    ledgerOrigin: 'ledger.test/1600012345',
    live: { secretKey, baseUrl: 'https://adminapisgp.im.qcloud.com' },
  })
  expect(buildProductionChecklist(settings).filter(({ ok }) => !ok)).toMatchObject([{ id: 'callback-senders' }])
  expect(stderr).toContain('room-ledger connect --url https://ledger.test')
  expect(stderr).not.toMatch(/[\da-f]{64}|vendor key/)
})

it.each(['.env', 'keys.json', 'audit-key.pem', 'data/room-ledger.db'])('writes nothing if %s exists', async (name) => {
  const file = join(directory, name)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, '# mine')

  expect(await runInit(...flags)).toMatchObject({ code: 1, stdout: '', stderr: expect.stringContaining(`${file} already exists`) })
  expect([readdirSync(directory).length, readFileSync(file, 'utf8')]).toEqual([1, '# mine'])
})

it.each([
  [[], /--url .* is required\n.*--vendor .*\n.*--app-id /],
  [withFlag('--app-id', '12x'), /--app-id .* 4294967295/],
  [withFlag('--vendor', 'moon'), /--vendor .* singapore/],
  [withFlag('--url', 'ledger.test'), /--url /],
  [withFlag('--admin-account', 'a\nPORT=1'), /--admin-account .* one line/],
  [[...flags, '--secret-key-file', 'missing'], /--secret-key-file /],
  [[...flags, '--event-store', 'sqlite:ledger.db'], /--event-store .* must be an EventStoreDB URL/],
  [[...flags, '--compose', '--event-store', 'esdb://store.test?tlsCAFile=missing'], /--event-store: the file in tlsCAFile/],
  [[...flags, '--sink', 's3://bucket/a'], /AUDIT_S3_ENDPOINT /],
])('names the problem with the options %j, and writes nothing', async (args, message) => {
  expect(await runInit(...args)).toMatchObject({ code: 1, stderr: expect.stringMatching(message) })
  expect(readdirSync(directory)).toEqual([])
})

it('asks on a terminal until each answer is valid, and does not show the secret key', async () => {
  typeAnswers(['https://ledger.test\r', 'moon\r', 'usa\r', 'ledger\r', `${secretKey}\r`])

  const { stderr } = await callProgram(['init', '--app-id', '7'], {}, directory)

  expect(stderr).toContain('The value must be china')
  expect(stderr).not.toContain(secretKey)
  expect(readVariables()).toMatchObject({ LIVE_BASE_URL: 'https://adminapiusa.im.qcloud.com', LIVE_SECRET_KEY: secretKey })
})

it('writes nothing after Ctrl+C', async () => {
  typeAnswers(['https://ledger.test\r', '\u0003'])

  expect(await runInit()).toMatchObject({ code: 1, stderr: expect.stringContaining('Canceled') })
  expect(readdirSync(directory)).toEqual([])
})

it("lets Compose's container read the API keys and mount the sink", async () => {
  await runInit(...flags, '--compose', '--sink', 'copies')

  expect(readModes()).toEqual({ '.env': 0o600, 'keys.json': 0o644 })
  expect(readVariables()).toMatchObject({ AUDIT_CHECKPOINT_SINK: join(directory, 'copies'), CHECKPOINT_DIR: join(directory, 'copies') })
  expect(listEnvWarnings({}, join(directory, '.env'))).toEqual([])
})

it('tells Compose that a URL is not a directory', async () => {
  await runInit(...flags, '--compose', '--sink', 'https://sink.test/ledger')

  expect(readVariables()).toMatchObject({ AUDIT_CHECKPOINT_SINK: 'https://sink.test/ledger', CONTAINER_SINK_VOLUME: 'checkpoints' })
  expect(listEnvWarnings({}, join(directory, '.env'))).toEqual([])
})

it.each([
  [[], /The store is SQLite, in \/.*\/data\/room-ledger\.db\./],
  [['--compose'], /The store is SQLite, in the Docker volume "data"\./],
  [['--event-store', 'esdb://store.test:2113'], /The store is EventStoreDB\./],
])('says which store it chose with the options %j', async (args, message) => {
  expect((await runInit(...flags, ...args)).stderr).toMatch(message)
})

it('takes an EventStoreDB URL and a prefix, and does not show the password', async () => {
  const store = { EVENT_STORE_URL: 'esdb://ledger:hunter2@store.test:2113?tls=true', EVENT_STORE_PREFIX: 'prod' }

  const { stderr } = await callProgram(['init', '--sandbox'], store, directory)

  expect(readVariables()).toMatchObject({ ...store, AUDIT_SIGNING_KEY_FILE: 'audit-key.pem' })
  expect(readModes()).toHaveProperty(['audit-key.pem'], 0o600)
  expect(stderr).not.toContain('hunter2')
})

it("puts the signing key and the store's certificate into the directory that Compose mounts", async () => {
  writeFileSync(join(directory, 'ca.crt'), 'the certificate')

  await runInit(...flags, '--compose', '--event-store', 'kurrentdb://store.test?tlsCAFile=ca.crt&tls=true')

  const secrets = join(directory, 'secrets')
  expect(readVariables()).toMatchObject({
    EVENT_STORE_URL: `kurrentdb://store.test?tlsCAFile=${secrets}/tlsCAFile.pem&tls=true`,
    AUDIT_SIGNING_KEY_FILE: `${secrets}/audit-key.pem`,
    CONTAINER_SECRETS_DIR: secrets,
  })
  expect(readFileSync(join(secrets, 'tlsCAFile.pem'), 'utf8')).toBe('the certificate')
  expect(statSync(join(secrets, 'audit-key.pem'))).toMatchObject({ mode: 0o100600, uid: process.getuid() || 1000 })
  expect(listEnvWarnings({}, join(directory, '.env'))).toEqual([])
})

it('lists init first in --help, and every command in a group', () => {
  const help = createProgram().helpInformation()

  expect(help).toMatch(/^Set up and run:\n +init /m)
  expect(help).not.toMatch(/^Commands:/m)
})
