import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createSandbox, type Sandbox } from '../../../apps/sandbox/src/index.js'
import { startService } from '../../../apps/service/src/startup/start.js'
import { startDouble } from '../../double/index.js'
import { ensureTestSigningKey } from '../../support/service/audit-key.js'
import { buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { type Program } from '../../support/programs/program.js'
import { setUpServiceProcesses } from '../../support/service/service-processes.js'
import { adminAccount, sdkAppId, secretKey, token } from '../../support/service/world.js'

const { start, getDirectory } = setUpServiceProcesses()

/** Expects exit code 78 and no secrets in the output. Returns the error message and the names of the variables that it lists. */
const expectSettingsError = async (program: Program) => {
  expect(await program.ended).toMatchObject({ code: 78 })
  expect(program.stdout()).toBe('')
  for (const secret of [secretKey, token]) {
    expect(program.output()).not.toContain(secret)
  }
  return { says: program.stderr(), names: [...program.stderr().matchAll(/^ {2}(\S+) /gm)].map(([, name]) => name!) }
}

describe('the service, when separating real data from sandbox data', () => {
  let vendor: Sandbox
  let productionEnv: Record<string, string>
  beforeEach(async () => {
    vendor = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount] })
    await vendor.listen(0)
    await writeKey(getDirectory())
    productionEnv = buildTestSettings(getDirectory(), vendor.url)
  })
  afterEach(() => vendor.close())
  /** Starts and stops the service with a vendor, as `room-ledger serve` would. */
  const serveOnce = async (env: Record<string, string>): Promise<void> => (await startService({ ...env, LOG_LEVEL: 'fatal' })).stop()
  const stopProgram = async (program: Program) => {
    program.kill('SIGTERM')
    expect(await program.ended).toMatchObject({ code: 0 })
  }

  it('does not fall back to the sandbox if only LIVE_BASE_URL is missing or misspelled', async () => {
    const { LIVE_BASE_URL, ...envWithoutBaseUrl } = productionEnv
    const missing = await expectSettingsError(start(envWithoutBaseUrl))
    expect(missing.names).toEqual(['LIVE_BASE_URL'])
    expect(missing.says).toContain('LIVE_SDK_APP_ID, LIVE_ADMIN_ACCOUNT, LIVE_SECRET_KEY, LIVE_CALLBACK_TOKEN')
    const misspelled = await expectSettingsError(start({ ...envWithoutBaseUrl, LIVE_BASEURL: LIVE_BASE_URL! }))
    expect(misspelled.names).toEqual(['LIVE_BASE_URL', 'LIVE_BASEURL'])
    expect(misspelled.says).toContain('Did you mean LIVE_BASE_URL?')
  })

  it('refuses to open a production ledger until the missing vendor settings are restored', async () => {
    await serveOnce({ ...productionEnv, DATA_DIR: join(getDirectory(), 'real') })
    const { names, says: message } = await expectSettingsError(start({ PORT: '0', DATA_DIR: join(getDirectory(), 'real') }))
    expect(names).toEqual(['LIVE_BASE_URL'])
    expect(message).toContain(`application ${sdkAppId}`)
    await serveOnce({ ...productionEnv, DATA_DIR: join(getDirectory(), 'real') })
  })

  it('refuses to open a sandbox ledger with the real vendor, but still opens it with the sandbox', async () => {
    const first = start({ PORT: '0', DATA_DIR: join(getDirectory(), 'tried') })
    await first.waitForOutput(/\/stream\n/)
    expect(first.stdout()).toContain('SANDBOX')
    await stopProgram(first)
    expect((await expectSettingsError(start({ ...productionEnv, DATA_DIR: join(getDirectory(), 'tried') }))).names).toEqual([
      'EVENT_STORE_URL',
    ])
    await start({ PORT: '0', DATA_DIR: join(getDirectory(), 'tried') }).waitForOutput(/\/stream\n/)
  })

  it('refuses to open a ledger that was created with a different LIVE_SDK_APP_ID', async () => {
    await serveOnce(productionEnv)
    expect((await expectSettingsError(start({ ...productionEnv, LIVE_SDK_APP_ID: '1400000001' }))).names).toEqual(['LIVE_SDK_APP_ID'])
  })

  it('runs a sandbox on EventStoreDB only if that is explicitly allowed', async () => {
    const double = await startDouble()
    try {
      const sandboxEnv = { PORT: '0', EVENT_STORE_URL: double.url }
      const { names, says: message } = await expectSettingsError(start(sandboxEnv))
      expect([names, message]).toEqual([['EVENT_STORE_URL'], expect.stringContaining('SANDBOX=allow')])
      const program = start({ ...sandboxEnv, SANDBOX: 'allow' })
      await program.waitForOutput(/\/stream\n/)
      await stopProgram(program)
      expect(
        (await expectSettingsError(start({ ...productionEnv, ...sandboxEnv, AUDIT_SIGNING_KEY_FILE: ensureTestSigningKey() }))).names,
      ).toEqual(['EVENT_STORE_URL'])
    } finally {
      await double.close()
    }
  })
})
