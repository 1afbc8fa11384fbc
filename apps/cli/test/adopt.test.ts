import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { startDouble } from '../../../test/double/index.js'
import { ensureTestSigningKey } from '../../../test/support/service/audit-key.js'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { createSandbox, type Sandbox } from '../../../test/support/vendors/sandbox.js'
import {
  adminAccount,
  createApiCaller,
  sdkAppId,
  secretKey,
  buildTestSettings,
  writeKey,
} from '../../../test/support/service/test-settings.js'
import { serve, type Program } from '../../../test/support/programs/program.js'
import { closedAddress } from '../../../test/support/faults/unreachable.js'

let directory: string
let sandbox: Sandbox
let env: Record<string, string>
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-adopt-'))
  sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount], createIntervalMs: 0 })
  await sandbox.listen(0)
  await writeKey(directory)
  env = {
    ...buildTestSettings(directory, sandbox.url),
    EVENT_STORE_URL: `sqlite:${join(directory, 'ledger.db')}`,
    LIVE_CALLBACK_TOKEN: '',
    LIVE_CALLBACK_UNSIGNED: 'allow',
  }
})
afterEach(async () => {
  await sandbox.close()
  rmSync(directory, { recursive: true, force: true })
})

const act = async (action: object): Promise<void> => {
  const response = await fetch(`${sandbox.url}/_sandbox/act`, { method: 'POST', body: JSON.stringify({ account: 'anna', ...action }) })
  expect(response.ok).toBe(true)
}
const setFaults = (settings: object) => fetch(`${sandbox.url}/_sandbox/faults`, { method: 'PUT', body: JSON.stringify(settings) })
const createVendorRooms = async (...roomIds: string[]): Promise<void> => {
  for (const roomId of roomIds) {
    await act({ action: 'create', roomId })
  }
}
const writeRoomList = (...lines: string[]): string => {
  const file = join(directory, 'rooms.txt')
  writeFileSync(file, lines.join('\n'))
  return file
}
/** Runs `room-ledger adopt` and checks that the output contains no stack trace or secret. */
const run = async (...args: string[]) => {
  const result = await callProgram(['adopt', ...args], env, directory)
  expect(result.stdout + result.stderr).not.toMatch(/^\s+at /m)
  expect(result.stdout + result.stderr).not.toContain(secretKey)
  return result
}
/** Starts the service on the same store that the command writes to. */
const startService = async (): Promise<{ service: Program; url: string }> => {
  const service = serve(directory, env)
  const [, url] = await service.waitForOutput(/listening on (http:\/\/[\d.:]+)/)
  return { service, url: url! }
}
const stop = async (service: Program): Promise<void> => {
  service.kill('SIGTERM')
  expect((await service.ended).code).toBe(0)
}
const call = createApiCaller('a-key-for-trying')

describe('room-ledger adopt while the service is stopped', () => {
  it('adds the rooms listed in a file, ignores comments and duplicates, and does not add them again on a second run', async () => {
    await createVendorRooms('one', 'room with spaces', 'room+uni')
    const file = writeRoomList('# from the old system', 'one', '', '  room with spaces\r', 'room+uni', 'one', 'nobody')
    const first = await run(file)
    expect([first.code, first.stdout]).toEqual([0, '4 rooms: 3 adopted, 0 already known, 1 not found at the vendor, 0 failed.\n'])
    expect(first.stderr).toContain('not found: nobody\n')
    expect((await run(file)).stdout).toBe('4 rooms: 0 adopted, 3 already known, 1 not found at the vendor, 0 failed.\n')

    const { service, url } = await startService()
    const room = await call(`${url}/v1/rooms/${encodeURIComponent('room+uni')}`, 'GET')
    expect(room.body).toMatchObject({ owner: 'anna', origin: 'observed', status: 'active', life: 1 })
    expect((await call(`${url}/v1/rooms/nobody`, 'GET')).status).toBe(404)
    await stop(service)
  })

  it('adds the public rooms from every page and skips hidden rooms', async () => {
    const roomIds = Array.from({ length: 47 }, (_, n) => `room-${n}`)
    await createVendorRooms(...roomIds)
    await act({ action: 'create', roomId: 'hidden', isPublicVisible: false })
    const { code, stdout, stderr } = await run('--public')
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^47 rooms: 47 adopted, 0 already known, 0 not found/)])
    expect(stderr).toMatch(/^Listing: 47 rooms, \d+\/s\nAdopting: 47 of 47 rooms/)
  })

  it('reports invalid room IDs by line number and does not add any rooms', async () => {
    const { code, stdout, stderr } = await run(writeRoomList('one', 'x'.repeat(49), 'tab\there', '界'.repeat(17)))
    expect([code, stdout]).toEqual([1, ''])
    expect(stderr).toMatch(
      /nothing was adopted[^]*line 2: "x+" has 49 bytes[^]*line 3: "tab\\there" contains control[^]*line 4: .* has 51 bytes/,
    )
    expect(await run(writeRoomList('one')), 'the vendor has none of the rooms').toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/^1 room: 0 adopted, 0 already known, 1 not found/),
      stderr: expect.stringMatching(/None of these rooms exist at the vendor. Check that .*rooms\.txt contains room IDs/),
    })
  })

  it.each([
    [['rooms.txt', '--public'], 'but not both'],
    [['missing.txt'], 'missing.txt cannot be read (ENOENT)'],
    [['--public', '--service', `http://${closedAddress}`], 'must be used together'],
    [['--public', '--service', `http://${closedAddress}`, '--key-file', 'keys.json'], 'must contain only the secret'],
  ])('explains the error when it is given the invalid arguments %j', async (args, message) => {
    const { code, stdout, stderr } = await run(...args)
    expect([code, stdout, stderr]).toEqual([1, '', expect.stringContaining(message)])
  })

  it('suggests the --service option when no vendor is configured', async () => {
    delete env['LIVE_BASE_URL']
    const { code, stderr } = await run('--public')
    expect([code, stderr]).toEqual([1, expect.stringMatching(/LIVE_BASE_URL[^]*\n {2}--service http[^]*--key-file .*sandbox-api-key\n$/)])
  })

  it('stops early if the vendor rejects the credentials', async () => {
    env['LIVE_SECRET_KEY'] = 'f'.repeat(64)
    const { code, stdout, stderr } = await run(writeRoomList(...Array.from({ length: 50 }, (_, n) => `room-${n}`)))
    expect(code).toBe(1)
    expect(stdout).toMatch(/^50 rooms: 0 adopted.*\nStopped: \d+ not attempted/)
    expect(stderr).toMatch(/failed: room-0: the vendor returned error 70009/)
  })

  it('exits with code 1 if the vendor rejects the request for a room', async () => {
    await createVendorRooms('one')
    await setFaults({ failWith: 100006, commands: ['get_room_info'] })
    const result = await run(writeRoomList('one'))
    expect([result.code, result.stdout]).toEqual([1, '1 room: 0 adopted, 0 already known, 0 not found at the vendor, 1 failed.\n'])
    expect(result.stderr).toContain('failed: one: the vendor returned error 100006')
  })
})

describe('room-ledger adopt while the service is running', () => {
  it('suggests --service when the SQLite file is in use, and adds rooms through the service', async () => {
    await createVendorRooms('one', 'two', '../three/?#')
    const file = writeRoomList('one', 'two', '../three/?#', 'nobody')
    const { service, url } = await startService()
    try {
      const lockedResult = await run(file)
      expect([lockedResult.code, lockedResult.stdout]).toEqual([1, ''])
      expect(lockedResult.stderr).toMatch(/in use by another process[^]*--service URL and --key-file FILE/)

      writeFileSync(join(directory, 'secret'), 'a-key-for-trying\n')
      const serviceArgs = ['--service', url, '--key-file', 'secret']
      const fileResult = await run(file, ...serviceArgs)
      expect([fileResult.code, fileResult.stdout]).toEqual([
        0,
        '4 rooms: 3 adopted, 0 already known, 1 not found at the vendor, 0 failed.\n',
      ])
      await createVendorRooms('four')
      const publicResult = await run('--public', ...serviceArgs)
      expect([publicResult.code, publicResult.stdout]).toEqual([
        0,
        '4 rooms: 1 adopted, 3 already known, 0 not found at the vendor, 0 failed.\n',
      ])
      const unusualRoom = await call(`${url}/v1/rooms/${encodeURIComponent('../three/?#')}`, 'GET')
      expect(unusualRoom.body).toMatchObject({ roomId: '../three/?#', owner: 'anna' })

      writeFileSync(join(directory, 'other'), 'no-such-key\n')
      const wrongKeyResult = await run('--public', '--service', url, '--key-file', 'other')
      expect([wrongKeyResult.code, wrongKeyResult.stderr]).toEqual([1, expect.stringMatching(/rejected the key in other/)])
    } finally {
      await stop(service)
    }
  })

  it('writes rooms directly to EventStoreDB, where the service sees them immediately', async () => {
    const double = await startDouble()
    onTestFinished(() => double.close())
    Object.assign(env, { EVENT_STORE_URL: double.url, AUDIT_SIGNING_KEY_FILE: ensureTestSigningKey() })
    await createVendorRooms('one', 'two')
    const { service, url } = await startService()
    try {
      expect(await run('--public')).toMatchObject({ code: 0, stdout: expect.stringMatching(/^2 rooms: 2 adopted/) })
      expect((await call(`${url}/v1/rooms/two`, 'GET')).body).toMatchObject({ owner: 'anna', origin: 'observed' })
    } finally {
      await stop(service)
    }
  })
})
