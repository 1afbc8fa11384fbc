import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { EventStoreDBClient } from '@eventstore/db-client'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { findFreePort } from '../../../test/support/runner/free-port.js'
import { openEventStoreDb } from '#store/eventstoredb'
import { openSqliteEventStore } from '#store/sqlite'
import { loadSettings } from '#platform'
import { validateProjection, projectionDefinitions } from '#store/projections'
import { createSandbox, type Sandbox } from '../../../test/support/vendors/sandbox.js'
import { startDouble, type Double } from '../../../test/double/index.js'
import { checkApiKeys, checkAuditKey, checkDataDir } from '../src/doctor/check-files.js'
import { checkEventStore } from '../src/doctor/check-store.js'
import { checkClock, checkVendor, compareClocks } from '../src/doctor/check-vendor.js'
import { formatFinding } from '../src/doctor/finding.js'
import { closedAddress } from '../../../test/support/faults/unreachable.js'

const secretKey = '00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff'
let directory: string
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'room-ledger-doctor-'))))
afterEach(() => rmSync(directory, { recursive: true, force: true }))

const createSettings = (overrides: Record<string, string> = {}) =>
  loadSettings({
    PORT: '0',
    DATA_DIR: directory,
    EVENT_STORE_URL: `sqlite:${join(directory, 'ledger.db')}`,
    LIVE_BASE_URL: `http://${closedAddress}`,
    LIVE_SDK_APP_ID: '1400000000',
    LIVE_ADMIN_ACCOUNT: 'administrator',
    LIVE_SECRET_KEY: secretKey,
    LIVE_CALLBACK_TOKEN: 'a-callback-token',
    LIVE_TIMEOUT_MS: '2000',
    API_KEYS_FILE: join(directory, 'keys.json'),
    AUDIT_SIGNING_KEY_FILE: join(directory, 'audit-key.pem'),
    ...overrides,
  })

describe("the doctor's vendor check", () => {
  let sandbox: Sandbox
  beforeAll(async () => {
    sandbox = createSandbox({ sdkAppId: 1400000000, secretKey, adminAccounts: ['administrator'], hangMs: 500 })
    await sandbox.listen(0)
  })
  afterAll(() => sandbox.close())
  const setFaults = (faultSettings: object) =>
    fetch(`${sandbox.url}/_sandbox/faults`, { method: 'PUT', body: JSON.stringify(faultSettings) })
  const check = async (overrides: Record<string, string> = {}) => {
    const finding = await checkVendor(createSettings({ LIVE_BASE_URL: sandbox.url, ...overrides }))
    expect(finding.message).not.toContain(secretKey)
    return finding
  }

  it('passes with valid settings and creates no rooms', async () => {
    expect(await check()).toMatchObject({ verdict: 'ok', topic: 'vendor' })
    const rooms = (await (await fetch(`${sandbox.url}/_sandbox/rooms`)).json()) as { items: unknown[] }
    expect(rooms.items).toEqual([])
  })

  it.each([
    [{ LIVE_SECRET_KEY: 'f'.repeat(64) }, '70009', 'LIVE_SECRET_KEY'],
    [{ LIVE_SDK_APP_ID: '1400000001' }, '60006', 'LIVE_SDK_APP_ID'],
    [{ LIVE_ADMIN_ACCOUNT: 'somebody' }, '60010', 'LIVE_ADMIN_ACCOUNT'],
  ])('reports the vendor error code and the setting to fix when configured with %j', async (invalidSettings, code, variable) => {
    const { verdict, message } = await check(invalidSettings as unknown as Record<string, string>)
    expect([verdict, message]).toEqual(['fix', expect.stringMatching(new RegExp(`^${code} .*${variable}`))])
  })

  it.each([
    [60026, 'LIVE_BASE_URL'],
    [60021, 'source addresses'],
    [60020, 'payment'],
    [70001, 'clock of this machine'],
    [70050, 'wait a minute'],
    [60009, 'LIVE_BASE_URL'],
    [60007, 'LIVE_RATE_LIMIT'],
    [100001, 'try again later'],
    [10010, 'undocumented'],
  ])('responds to vendor error %i with advice that mentions "%s"', async (code, remedy) => {
    await setFaults({ failWith: code, commands: ['get_room_info'] })
    onTestFinished(() => void setFaults({}))
    expect(await check()).toMatchObject({ verdict: 'fix', message: expect.stringMatching(new RegExp(`^${code}.*${remedy}`)) })
  })

  it('reports the cause of a gateway error, a connection failure, and a timeout', async () => {
    await setFaults({ http502: 1 })
    expect(await check()).toMatchObject({ verdict: 'fix', message: expect.stringMatching(/^LIVE_BASE_URL.*HTTP 502/) })
    await setFaults({})
    expect(await check({ LIVE_BASE_URL: `http://${closedAddress}` })).toMatchObject({
      verdict: 'fix',
      message: expect.stringMatching(/cannot connect/),
    })
    await setFaults({ timeout: 1 })
    expect(await check({ LIVE_TIMEOUT_MS: '200' })).toMatchObject({ verdict: 'fix', message: expect.stringMatching(/within 200 ms/) })
    await setFaults({})
  })
})

describe("the doctor's clock check", () => {
  const startServerWithDate = async (date: string) => {
    const server = createServer((_, response) => response.setHeader('Date', date).end()).listen(0, '127.0.0.1')
    await once(server, 'listening')
    onTestFinished(() => void server.close())
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  }

  it.each([
    [-3600, 'fix', /3[56]\d\d s ahead of/],
    [3600, 'fix', /3[56]\d\d s behind/],
    [0, 'ok', /agrees/],
  ])('reports a clock offset of %i s as "%s"', async (offsetSeconds, verdict, message) => {
    const url = await startServerWithDate(new Date(Date.now() + offsetSeconds * 1000).toUTCString())
    expect(await checkClock(createSettings({ LIVE_BASE_URL: url }))).toMatchObject({ verdict, message: expect.stringMatching(message) })
  })

  it('is skipped if there is no server or no valid Date header', async () => {
    expect((await checkClock(createSettings())).verdict).toBe('skip')
    expect((await checkClock(createSettings({ LIVE_BASE_URL: await startServerWithDate('soon') }))).verdict).toBe('skip')
  })

  it('does not count response time as clock skew', () => {
    expect(compareClocks(10_000, 10_500, 90_000).verdict).toBe('ok')
    expect(compareClocks(60_000, 10_500, 90_000).verdict).toBe('ok')
    expect(compareClocks(10_000, 17_000, 17_100)).toMatchObject({ verdict: 'fix' })
  })
})

describe("the doctor's file check", () => {
  it('reports a missing file as an error unless the service creates it on startup', () => {
    expect(checkDataDir(createSettings({ DATA_DIR: join(directory, 'not', 'yet') })).verdict).toBe('ok')
    expect(checkAuditKey(createSettings()).verdict).toBe('ok')
    expect(checkApiKeys(createSettings(), true).verdict).toBe('ok')
    expect(checkApiKeys(createSettings(), false)).toMatchObject({ verdict: 'fix', message: expect.stringMatching(/API_KEYS_FILE.*ENOENT/) })
  })

  it('reports an error if the parent of DATA_DIR is a file instead of a directory', () => {
    writeFileSync(join(directory, 'file'), '')
    const finding = checkDataDir(createSettings({ DATA_DIR: join(directory, 'file', 'data') }))
    expect(finding).toMatchObject({ verdict: 'fix', message: expect.stringMatching(/DATA_DIR.*is not a directory/) })
  })

  it('requires the audit key to be an Ed25519 key that other users cannot read', () => {
    const file = join(directory, 'audit-key.pem')
    const checkKey = (key: ReturnType<typeof generateKeyPairSync>['privateKey'] | string, mode: number) => {
      writeFileSync(file, typeof key === 'string' ? key : (key.export({ type: 'pkcs8', format: 'pem' }) as string))
      chmodSync(file, mode)
      return checkAuditKey(createSettings())
    }
    const { privateKey } = generateKeyPairSync('ed25519')
    expect(checkKey(privateKey, 0o600).verdict).toBe('ok')
    expect(checkKey(privateKey, 0o640)).toMatchObject({ verdict: 'fix', message: expect.stringMatching(/mode 640.*chmod 600/) })
    expect(checkKey(generateKeyPairSync('x25519').privateKey, 0o600)).toMatchObject({
      verdict: 'fix',
      message: expect.stringMatching(/of type x25519, not Ed25519/),
    })
    const malformedKeyFinding = checkKey('-----BEGIN PRIVATE KEY-----\nhidden\n', 0o600)
    expect([malformedKeyFinding.verdict, malformedKeyFinding.message.includes('hidden')]).toEqual(['fix', false])
    rmSync(file)
    const missingKeyFinding = checkAuditKey(createSettings({ EVENT_STORE_URL: 'esdb://127.0.0.1:2113?tls=false' }))
    expect(missingKeyFinding).toMatchObject({ verdict: 'fix', message: expect.stringMatching(/openssl genpkey/) })
  })

  it('prints each finding on a single line even if it contains untrusted text', () => {
    expect(formatFinding({ verdict: 'fix', topic: 'vendor', message: 'one\n\x1b[2Jtwo' })).toBe('fix   vendor        one [2Jtwo\n')
  })
})

describe("the doctor's SQLite store check", () => {
  const getDatabasePath = () => join(directory, 'ledger.db')

  it('passes if the database is valid or does not exist yet, and does not leave it locked', async () => {
    expect(await checkEventStore(createSettings())).toMatchObject([
      { verdict: 'ok', message: expect.stringMatching(/when it first starts/) },
    ])
    await (await openSqliteEventStore(getDatabasePath())).close()
    for (let attempt = 0; attempt < 2; attempt += 1) {
      expect(await checkEventStore(createSettings())).toMatchObject([
        { verdict: 'ok', message: expect.stringMatching(/is accessible.*empty/) },
      ])
    }
  })

  it('reports a locked database as an error unless the service is running', async () => {
    const store = await openSqliteEventStore(getDatabasePath())
    onTestFinished(() => store.close())
    const service = createServer((_, response) => void response.end('{}')).listen(await findFreePort(), '127.0.0.1')
    await once(service, 'listening')
    const serviceSettings = createSettings({ PORT: String((service.address() as AddressInfo).port) })
    expect(await checkEventStore(serviceSettings)).toMatchObject([
      { verdict: 'ok', message: expect.stringMatching(/in use by the service/) },
    ])
    await new Promise((resolve) => service.close(resolve))
    expect(await checkEventStore(serviceSettings)).toMatchObject([
      { verdict: 'fix', message: expect.stringMatching(/another process.*stop that process/) },
    ])
  })

  it('reports an error for an invalid database file or a path that cannot be created', async () => {
    writeFileSync(getDatabasePath(), 'a letter to my aunt, which is longer than the header of a database'.repeat(10))
    expect(await checkEventStore(createSettings())).toMatchObject([
      { verdict: 'fix', message: expect.stringMatching(/not a SQLite database.*another file/) },
    ])
    rmSync(getDatabasePath())
    new DatabaseSync(getDatabasePath()).exec('CREATE TABLE t (x)')
    expect(await checkEventStore(createSettings())).toMatchObject([
      { verdict: 'fix', message: expect.stringMatching(/not a Room Ledger store/) },
    ])
    writeFileSync(join(directory, 'file'), '')
    const invalidPathSettings = createSettings({ EVENT_STORE_URL: `sqlite:${join(directory, 'file', 'ledger.db')}` })
    expect(await checkEventStore(invalidPathSettings)).toMatchObject([
      { verdict: 'fix', message: expect.stringMatching(/^EVENT_STORE_URL.*not a directory/) },
    ])
  })
})

describe("the doctor's EventStoreDB check", () => {
  let double: Double
  beforeEach(async () => void (double = await startDouble()))
  afterEach(() => double.close())
  const check = () => checkEventStore(createSettings({ EVENT_STORE_URL: double.url }))
  const deploy = async () => {
    const { store, projections } = await openEventStoreDb({ connectionString: double.url })
    await projections(projectionDefinitions, { check: validateProjection }).start()
    await store.close()
  }

  it('reports the status of projections without deploying them', async () => {
    for (let attempt = 0; attempt < 2; attempt += 1) {
      expect(await check()).toMatchObject([
        { verdict: 'ok', message: expect.stringMatching(/^EventStoreDB is accessible/) },
        { verdict: 'ok', message: expect.stringMatching(/room-history will be deployed when/) },
        { verdict: 'ok', message: expect.stringMatching(/owner-trail will be deployed when/) },
      ])
    }
    await deploy()
    await expect.poll(check).toMatchObject([{}, { message: 'room-history is running' }, { message: 'owner-trail is running' }])
  })

  it('names the remedy for a projection that never finishes stopping', async () => {
    await deploy()
    const { getProjectionStatus } = EventStoreDBClient.prototype
    using _status = vi.spyOn(EventStoreDBClient.prototype, 'getProjectionStatus').mockImplementation(async function (name, options) {
      const details = await getProjectionStatus.call(this, name, options)
      return name === 'owner-trail' ? { ...details, status: 'Stopping/Running' } : details
    })

    expect((await check()).filter(({ verdict }) => verdict === 'fix')).toMatchObject([
      { message: expect.stringMatching(/^owner-trail has not finished stopping.*POST \/projections\/restart/) },
    ])
  })

  it('reports denied access and an unreachable server without revealing the password', async () => {
    double.faults.always({ on: 'projections', kind: 'denied' })
    expect((await check()).at(-1)).toMatchObject({
      verdict: 'fix',
      message: expect.stringMatching(/^EVENT_STORE_URL: (?!EVENT).*\$admins/),
    })
    const findings = await checkEventStore(createSettings({ EVENT_STORE_URL: `esdb://admin:hidden@${closedAddress}?tls=false` }))
    expect(findings).toMatchObject([{ verdict: 'fix', message: expect.stringMatching(/^EVENT_STORE_URL/) }, { verdict: 'skip' }])
    expect(JSON.stringify(findings)).not.toContain('hidden')
  })
})
