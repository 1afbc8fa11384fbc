import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { startDouble } from '../../double/index.js'
import { eventually } from '../../support/runner/eventually.js'
import { readCodeBlock, startExternalProgram, writeNpx } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { programBuildDirectory, serve, waitForUrl, type Program } from '../../support/programs/program.js'
import { createSandbox, type Sandbox } from '../../support/vendors/sandbox.js'
import { createApiCaller, sdkAppId, secretKey, token } from '../../support/service/test-settings.js'
import { buildLoadCallback, createCallbackClient } from '../../support/vendors/vendor-load.js'

const backupGuide = 'docs/how-to/back-up-and-restore.md'
const restoreGuide = 'docs/how-to/restore-a-ledger.md'

/** These tests follow the guides from an empty directory. Each test continues where the previous one ended. */
withRequiredPrograms(['curl'], 'the production and backup guides', () => {
  let directory: string
  let sandbox: Sandbox
  let service: Program
  let url: string
  let operatorKey: string
  let auditorKey: string
  const roomsBeforeBackup: string[] = []

  /** Runs commands from a guide, with the host's paths and the service's URL replaced by the test's. */
  const runShell = async (code: string): Promise<{ code: unknown; output: string }> => {
    const script = code.replaceAll('/var/backups/room-ledger', 'backups').replaceAll('http://127.0.0.1:3000', url)
    const env = { PATH: `${directory}:${process.env['PATH']}`, API_KEY: operatorKey }
    const shell = startExternalProgram('sh', ['-euc', script], { cwd: directory, env })
    const [exitCode] = (await shell.ended) as [number]
    return { code: exitCode, output: shell.output() }
  }
  const run = async (code: string): Promise<string> => {
    const result = await runShell(code)
    expect(result).toEqual({ code: 0, output: expect.any(String) })
    return result.output
  }
  const start = async (): Promise<void> => {
    service = serve(directory, {})
    url = await waitForUrl(service)
    sandbox.setCallback(`${url}/callbacks/live/a-path-secret-of-32-characters-00`, token)
  }
  const stop = async (signal: NodeJS.Signals): Promise<void> => {
    service.kill(signal)
    await service.ended
  }
  const call = (method: string, path: string, body?: object) => createApiCaller(operatorKey)(`${url}${path}`, method, body)
  const save = async (path: string, file: string): Promise<string> => {
    const text = await (await fetch(`${url}${path}`, { headers: { Authorization: `Bearer ${auditorKey}` } })).text()
    await writeFile(join(directory, file), text)
    return text
  }
  /** Requests an export first, because that makes the service sign a checkpoint of the whole log. */
  const saveCheckpoint = async (file: string): Promise<void> => {
    await save('/v1/audit/export', 'discarded.ndjson')
    await save('/v1/audit/checkpoints/latest', file)
  }
  const createRoomAtVendor = async (roomId: string): Promise<void> => {
    await fetch(`${sandbox.url}/_sandbox/act`, { method: 'POST', body: JSON.stringify({ account: 'anna', roomId, action: 'create' }) })
    await eventually(async () => (await call('GET', `/v1/rooms/${roomId}`)).status === 200)
  }
  const getBackupPath = async (): Promise<string> => join('backups', (await readdir(join(directory, 'backups'))).toSorted()[0]!)

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-drill-'))
    sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: ['room-ledger'], createIntervalMs: 0 })
    const values: Record<string, string> = {
      LIVE_BASE_URL: await sandbox.listen(0),
      LIVE_SDK_APP_ID: String(sdkAppId),
      API_KEYS_FILE: 'keys.json',
      LIVE_ADMIN_ACCOUNT: 'room-ledger',
      LIVE_SECRET_KEY: secretKey,
      LIVE_CALLBACK_TOKEN: token,
      LIVE_CALLBACK_PATH_SECRET: 'a-path-secret-of-32-characters-00',
      AUDIT_CHECKPOINT_SINK: join(directory, 'checkpoints'),
    }
    const settings = Object.entries(values)
      .map(([name, value]) => `${name}=${value}\n`)
      .join('')
    // The load consists of rooms that the vendor does not have, so the drift scan is off.
    await writeFile(join(directory, '.env'), `${settings}PORT=0\nRECONCILE_RATE=0\nDELIVERY_ALLOW=127.0.0.1\n`, { mode: 0o600 })
    await writeNpx(directory, programBuildDirectory)
  })
  afterAll(async () => {
    await stop('SIGKILL')
    await sandbox.close()
    await rm(directory, { recursive: true, force: true })
  })

  it('the documented setup creates API keys and starts a service that records a room', async () => {
    await run('npx room-ledger keys add operator --scopes admin,rooms:read,events:read > operator.key')
    await run('npx room-ledger keys add auditor --scopes audit:read > auditor.key')
    operatorKey = (await readFile(join(directory, 'operator.key'), 'utf8')).trim()
    auditorKey = (await readFile(join(directory, 'auditor.key'), 'utf8')).trim()

    await start()
    await createRoomAtVendor('before')
    const webhook = { url: `${sandbox.url}/events`, from: 'now', roomId: 'never-used' }
    expect((await call('PUT', '/v1/webhooks/payroll', webhook)).status).toBe(201)

    await saveCheckpoint('before-backup.txt')
    expect(await save('/v1/audit/public-key', 'ledger.pem')).toContain('PUBLIC KEY')
  })

  it('the documented backup succeeds while callbacks keep arriving', async () => {
    const vendor = createCallbackClient(url, 4, '/callbacks/live/a-path-secret-of-32-characters-00')
    const startedAt = Date.now()
    const recordedRooms: string[] = []
    const backupDone = new AbortController()
    let sentCount = 0
    const sendCallbacks = async (): Promise<void> => {
      while (!backupDone.signal.aborted) {
        const { roomId, body } = buildLoadCallback(Infinity, sentCount++, startedAt)
        await vendor.send(body)
        recordedRooms.push(roomId)
      }
    }
    const load = Promise.all([sendCallbacks(), sendCallbacks()])
    await eventually(() => recordedRooms.length >= 20)
    roomsBeforeBackup.push(...recordedRooms)

    const output = await run(await readCodeBlock(backupGuide, 'room-ledger backup /var')).finally(() => backupDone.abort())

    await load
    await vendor.close()
    expect(output).toMatch(/Backed up and verified \d+ events/)
    expect(recordedRooms.length).toBeGreaterThan(roomsBeforeBackup.length)
  })

  it('the documented test verifies the backup while the service runs', async () => {
    expect(await run(`backup=${await getBackupPath()}\n${await readCodeBlock(backupGuide, '--dry-run')}`)).toContain('can be restored')
  })

  it('the documented restore recovers the backed-up rooms, and the service reports that checkpoint signing has stopped', async () => {
    await createRoomAtVendor('after')
    await saveCheckpoint('after-backup.txt')
    await stop('SIGKILL')
    await rm(join(directory, 'data'), { recursive: true })

    await run(`npx room-ledger restore ${await getBackupPath()}`)
    await start()

    await eventually(async () => (await call('GET', '/health/ready')).body.info?.audit?.signing === 'inconsistent')
    expect((await runShell('npx room-ledger doctor')).output).toMatch(/^fix +sink .*restored backup.*POST \/v1\/audit\/restores/m)
    for (const roomId of ['before', ...roomsBeforeBackup]) {
      expect((await call('GET', `/v1/rooms/${roomId}`)).status).toBe(200)
    }
    expect((await call('GET', '/v1/rooms/after')).status).toBe(404)
    expect((await call('POST', '/v1/rooms/after/reconcile')).status).toBe(200)
  })

  const expectExportToVerify = async (file: string, reason: string): Promise<void> => {
    await run(`npx room-ledger export --url ${url} --key-file auditor.key --out ${file}`)
    const verify = `npx room-ledger verify ${file} --key ledger.pem --checkpoint`
    expect(await run(`${verify} before-backup.txt`)).toMatch(new RegExp(`^Verified[^]*${reason}`, 'm'))
    expect(await runShell(`${verify} after-backup.txt`)).toEqual({ code: 1, output: expect.stringContaining('lost in a restore') })
  }

  it('after the restore is acknowledged, a new export verifies against a checkpoint from before the backup', async () => {
    expect(await run(await readCodeBlock(restoreGuide, '/v1/audit/restores'))).toContain('"number":1')

    await expectExportToVerify('first.ndjson', 'acknowledged by operator')
  })

  it('the steps for a lost ledger end the pause of erasures and of a webhook', async () => {
    const runStep = async (text: string) => run(`LEDGER_URL=${url} NAME=payroll\n${await readCodeBlock(restoreGuide, text)}`)
    const erase = async () => (await call('POST', '/v1/erasures', { account: 'nobody-at-all', reason: 'Repeated' })).status
    expect((await runShell('npx room-ledger doctor')).output).toMatch(/^fix +retention +is paused/m)
    expect(await erase()).toBe(409)

    await runStep('/v1/retention/resume')
    expect(await erase()).toBe(202)
    expect(await runStep('/v1/webhooks')).toMatch(/"state":"paused"[^]*"state":"active"/)

    expect((await runShell('npx room-ledger doctor')).output).not.toMatch(/^fix +(retention|sink|webhook)/m)
  })

  it('a restore needs no separate acknowledgment if the command is run with a reason', async () => {
    await stop('SIGTERM')

    const output = await run((await readCodeBlock(restoreGuide, '--dry-run')) + (await readCodeBlock(restoreGuide, 'restore "$from"')))
    await start()

    expect(output).toContain('Recorded restore 2')
    await expectExportToVerify('second.ndjson', 'Disk failure on ledger-1')
  })

  it('the documented commands back up and restore a ledger on EventStoreDB', async () => {
    await stop('SIGTERM')
    const server = await startDouble()
    const onServer = `export EVENT_STORE_URL='${server.url}' AUDIT_SIGNING_KEY_FILE=data/audit-key.pem from=${await getBackupPath()}`
    await run(`npx room-ledger migrate --from sqlite:data/room-ledger.db --to '${server.url}'`)

    expect(await run(`${onServer}\n${await readCodeBlock(backupGuide, 'room-ledger backup /var')}`)).toContain('Backed up and verified')
    expect(await run(`${onServer}\n${await readCodeBlock(restoreGuide, 'restore --to-prefix')}`)).toMatch(
      /EVENT_STORE_PREFIX=restored1[^]*Recorded restore 3/,
    )
    await server.close()
  })
})
