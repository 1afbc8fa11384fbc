import { generateKeyPairSync } from 'node:crypto'
import { mkdtemp, rm, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { callProgram } from '../../../test/support/programs/call-program.js'

let directory: string
const getPath = (name: string) => join(directory, name)
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'room-ledger-'))
  await writeFile(getPath('key'), 'secret')
  await writeFile(getPath('huge'), '')
  await truncate(getPath('huge'), 600_000_000)
  await writeFile(getPath('export'), '{"roomLedgerExport":')
  await truncate(getPath('export'), 600_000_000)
})
afterAll(() => rm(directory, { recursive: true }))

const service = '--service http://127.0.0.1:1'

it.each([
  ['erase --reason Request --file huge', 128],
  [`adopt huge ${service} --key-file key`, 128],
  [`webhooks list ${service} --key-file huge`, 16],
  [`webhooks headers hook --headers-file huge ${service} --key-file key`, 16],
  ['keys list --file huge', 16],
])('refuses a file that is far too large, and names the limit: %s', async (command, limit) => {
  const args = command.split(' ').map((arg) => (['huge', 'key'].includes(arg) ? getPath(arg) : arg))

  const { code, stderr } = await callProgram(args, {}, directory)

  expect([code, stderr]).toEqual([1, expect.stringContaining(`larger than the limit of ${limit} MB`)])
})

it('refuses a certificate file that is far too large', async () => {
  const env = { EVENT_STORE_URL: `esdb://127.0.0.1:1?tlsCAFile=${getPath('huge')}`, SANDBOX: 'allow' }

  const { code, stderr } = await callProgram(['erase', 'anna', '--reason', 'Request'], env, directory)

  expect([code, stderr]).toEqual([1, expect.stringContaining('larger than the limit of 16 MB')])
})

it('stops verifying at a line that is far too long', async () => {
  await writeFile(getPath('public.pem'), generateKeyPairSync('ed25519').publicKey.export({ type: 'spki', format: 'pem' }))

  const { code, stderr } = await callProgram(['verify', getPath('export'), '--key', getPath('public.pem')], {}, directory)

  expect([code, stderr]).toEqual([2, expect.stringContaining('larger than the limit of 256 MiB')])
})
