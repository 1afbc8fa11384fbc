import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { createSandbox, type Sandbox } from '../../../test/support/vendors/sandbox.js'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { adminAccount, sdkAppId, secretKey, writeKey } from '../../../test/support/service/test-settings.js'
import { closedAddress } from '../../../test/support/faults/unreachable.js'

const secrets = [secretKey, 'a-secret-callback-token', 'a-secret-callback-path', 'a-password']
let directory: string
let sandbox: Sandbox
beforeAll(async () => {
  sandbox = createSandbox({
    sdkAppId,
    secretKey,
    adminAccounts: [adminAccount],
    callbackUrl: 'https://ledger.test/callbacks/live/a-secret-callback-path',
    callbackToken: 'a-secret-callback-token',
  })
  await sandbox.listen(0)
})
afterAll(async () => {
  await sandbox.close()
})
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'room-ledger-doctor-'))))
afterEach(() => rmSync(directory, { recursive: true, force: true }))

/** Runs `room-ledger doctor` and checks that the output contains no stack trace or secret. */
const run = async (env: Readonly<Record<string, string>> = {}, ...options: readonly string[]) => {
  const { code, stdout, stderr } = await callProgram(['doctor', ...options], env, directory)
  expect(stdout + stderr).not.toMatch(/^\s+at /m)
  for (const secret of secrets) {
    expect(stdout + stderr).not.toContain(secret)
  }
  const [findings = '', conclusion = ''] = stdout.split('\n\n')
  return { code, lines: findings.split('\n'), conclusion, stderr }
}
const createValidEnv = async () => ({
  DATA_DIR: directory,
  EVENT_STORE_URL: `sqlite:${join(directory, 'ledger.db')}`,
  LIVE_BASE_URL: sandbox.url,
  LIVE_SDK_APP_ID: '1400000000',
  LIVE_ADMIN_ACCOUNT: 'administrator',
  LIVE_SECRET_KEY: secretKey,
  LIVE_CALLBACK_TOKEN: 'a-secret-callback-token',
  LIVE_CALLBACK_PATH_SECRET: 'a-secret-callback-path',
  API_KEYS_FILE: (await writeKey(directory)).file,
})

describe('room-ledger doctor', () => {
  it('reports an unreachable EventStoreDB first, and still checks what does not need it', async () => {
    const { code, lines } = await run({
      ...(await createValidEnv()),
      EVENT_STORE_URL: `esdb://${closedAddress}?tls=false`,
      AUDIT_SIGNING_KEY_FILE: join(directory, 'audit-key.pem'),
      LIVE_CALLBACK_FORWARD_URL: `http://${closedAddress}`,
      RETENTION_DAYS: '365',
    })

    expect(code).toBe(1)
    expect(lines[1]).toMatch(/^fix +store +EVENT_STORE_URL/)
    expect(lines).toContainEqual(expect.stringMatching(/^ok +vendor/))
    expect(lines.at(-1)).toMatch(/^skip .*forwarding, and retention/)
  })

  it('passes in sandbox mode without any settings, and creates no files', async () => {
    const { code, lines, conclusion } = await run()
    expect([code, conclusion]).toEqual([0, expect.stringMatching(/^The service can run, with \d+ steps remaining/)])
    expect(lines.filter((line) => !line.startsWith('note  production')).map((line) => line.slice(0, 18).trim())).toEqual([
      'ok    settings',
      'ok    data dir',
      'ok    API keys',
      'ok    audit key',
      'skip  sink',
      'skip  vendor',
      'ok    disk space',
      'ok    store',
    ])
    expect(readdirSync(directory)).toEqual([])
  })

  it('skips the test callback in sandbox mode, and rejects an invalid --callback URL', async () => {
    expect((await run({}, '--callback')).lines).toContainEqual(expect.stringMatching(/^skip {2}test .*requires a real vendor/))
    expect(await run({}, '--callback', 'nonsense')).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/^--callback must be a URL/),
    })
  })

  it('passes with valid settings and skips the checkpoint storage check when it is not configured', async () => {
    const { code, lines, stderr } = await run(await createValidEnv())
    expect([code, stderr]).toEqual([0, ''])
    const [notes, checkLines] = [true, false].map((isNote) => lines.filter((line) => line.startsWith('note') === isNote))
    expect(checkLines!.map((line) => line.slice(0, 18).trim())).toEqual(
      ['settings', 'data dir', 'API keys', 'audit key', 'sink', 'callbacks', 'vendor', 'clock', 'connection', 'disk space', 'store'].map(
        (topic) => `${topic === 'sink' ? 'skip' : 'ok  '}  ${topic}`,
      ),
    )
    expect(existsSync(join(directory, 'ledger.db'))).toBe(false)
    const recommendedSettings = [
      'LEDGER_ORIGIN',
      'AUDIT_CHECKPOINT_SINK',
      'AUDIT_SIGNING_KEY_FILE',
      'REQUIRE_REASON',
      'LIVE_CALLBACK_ALLOWED_IPS',
    ]
    const [backupNote, ...settingNotes] = notes!
    expect(backupNote).toMatch(/^note {2}production {4}No backup/)
    expect(settingNotes.map((line) => /^note {2}production {4}(\w+)/.exec(line)?.[1])).toEqual([
      ...recommendedSettings,
      'PUBLIC_URL',
      'TRUSTED_PROXIES',
    ])
  })

  it.runIf(process.platform !== 'win32')('lists each file that other users can access, with the chmod command that fixes it', async () => {
    const env = await createValidEnv()
    chmodSync(directory, 0o755)
    writeFileSync(join(directory, 'directory.db'), '')
    chmodSync(join(directory, 'directory.db'), 0o640)
    const fileNotes = (await run(env)).lines.filter((line) => line.startsWith('note  files'))
    expect(fileNotes).toEqual([
      expect.stringContaining(`(mode 755): chmod 700 ${directory}`),
      expect.stringContaining(`(mode 640): chmod 600 ${join(directory, 'directory.db')}`),
    ])
  })

  it('reports vendor, key, and store problems together and exits with code 1', async () => {
    writeFileSync(join(directory, 'ledger.db'), 'a letter to my aunt, which is longer than the header of a database'.repeat(10))
    writeFileSync(join(directory, 'wrong.json'), '[{"id":"a"}]')
    writeFileSync(join(directory, '.env'), 'LIVE_ADMIN_ACCOUNT=somebody\nAPI_KEYS_FILE=wrong.json\n')
    const { LIVE_ADMIN_ACCOUNT: _, API_KEYS_FILE: __, ...env } = await createValidEnv()
    const { code, lines, conclusion } = await run(env)
    expect([code, conclusion]).toEqual([1, '3 problems to fix. See docs/reference/settings.md\n'])
    expect(lines.filter((line) => line.startsWith('fix '))).toEqual([
      expect.stringMatching(/^fix {3}API keys .*wrong\.json, entry 1: sha256 must/),
      expect.stringMatching(/^fix {3}vendor .*60010 .*LIVE_ADMIN_ACCOUNT must be an App admin/),
      expect.stringMatching(/^fix {3}store .*EVENT_STORE_URL.*not a SQLite database/),
    ])
  })

  it('lists each invalid setting and skips the remaining checks', async () => {
    const { code, lines } = await run({
      ...(await createValidEnv()),
      PORT: 'high',
      EVENT_STORE_URL: 'postgres://admin:a-password@host/db',
      RECONCILE_RATE: '1e9',
    })
    expect(code).toBe(1)
    expect(lines.map((line) => line.slice(0, 34).trim())).toEqual([
      expect.stringMatching(/^fix {3}settings +PORT must/),
      expect.stringMatching(/^fix {3}settings +EVENT_STORE/),
      expect.stringMatching(/^fix {3}settings +RECONCILE/),
      expect.stringMatching(/^skip {2}the rest/),
    ])
  })
})
