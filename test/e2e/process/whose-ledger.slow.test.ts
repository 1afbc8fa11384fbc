import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createSandbox, type Sandbox } from '../../../apps/sandbox/src/index.js'
import { startService } from '../../../apps/service/src/startup/start.js'
import { startDouble } from '../../double/index.js'
import { keyForTests } from '../../support/audit-key.js'
import { settingsFor, writeKey } from '../../support/settings-for.js'
import { type Program } from '../../support/program.js'
import { startedPrograms } from '../../support/started-programs.js'
import { adminAccount, sdkAppId, secretKey, token } from '../../support/world.js'

const { start, folder } = startedPrograms()

/** Ended with the exit code for settings, and the variables named at the beginning of a line. */
const refusalOf = async (program: Program) => {
  expect(await program.ended).toMatchObject({ code: 78 })
  expect(program.stdout()).toBe('')
  for (const secret of [secretKey, token]) {
    expect(program.output()).not.toContain(secret)
  }
  return { says: program.stderr(), names: [...program.stderr().matchAll(/^ {2}(\S+) /gm)].map(([, name]) => name!) }
}

describe('a ledger of real rooms, and a vendor that got lost', () => {
  let vendor: Sandbox
  let real: Record<string, string>
  beforeEach(async () => {
    vendor = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount] })
    await vendor.listen(0)
    await writeKey(folder())
    real = settingsFor(folder(), vendor.url)
  })
  afterEach(() => vendor.close())
  /** Starts and ends the service, as `room-ledger serve` does with a vendor. */
  const serveOnce = async (env: Record<string, string>): Promise<void> => (await startService({ ...env, LOG_LEVEL: 'fatal' })).stop()
  const endOf = async (program: Program) => {
    program.kill('SIGTERM')
    expect(await program.ended).toMatchObject({ code: 0 })
  }

  it('given everything but LIVE_BASE_URL, or that misspelt, then no sandbox takes its place', async () => {
    const { LIVE_BASE_URL, ...rest } = real
    const lost = await refusalOf(start(rest))
    expect(lost.names).toEqual(['LIVE_BASE_URL'])
    expect(lost.says).toContain('LIVE_SDK_APP_ID, LIVE_ADMIN_ACCOUNT, LIVE_SECRET_KEY, LIVE_CALLBACK_TOKEN')
    const misspelt = await refusalOf(start({ ...rest, LIVE_BASEURL: LIVE_BASE_URL! }))
    expect(misspelt.names).toEqual(['LIVE_BASE_URL', 'LIVE_BASEURL'])
    expect(misspelt.says).toContain('Did you mean LIVE_BASE_URL?')
  })

  it('given a ledger that was begun with a vendor, when all settings of it are lost, then it is refused; with them it goes on', async () => {
    await serveOnce({ ...real, DATA_DIR: join(folder(), 'real') })
    const { names, says } = await refusalOf(start({ PORT: '0', DATA_DIR: join(folder(), 'real') }))
    expect(names).toEqual(['LIVE_BASE_URL'])
    expect(says).toContain(`application ${sdkAppId}`)
    await serveOnce({ ...real, DATA_DIR: join(folder(), 'real') })
  })

  it('given a ledger that was begun with a sandbox, then a vendor is refused there, and the sandbox goes on', async () => {
    const first = start({ PORT: '0', DATA_DIR: join(folder(), 'tried') })
    await first.shows(/\/stream\n/)
    expect(first.stdout()).toContain('SANDBOX')
    await endOf(first)
    expect((await refusalOf(start({ ...real, DATA_DIR: join(folder(), 'tried') }))).names).toEqual(['EVENT_STORE_URL'])
    await start({ PORT: '0', DATA_DIR: join(folder(), 'tried') }).shows(/\/stream\n/)
  })

  it('given another application than the ledger was begun with, then it is refused, whatever its checkpoints are called', async () => {
    await serveOnce(real)
    expect((await refusalOf(start({ ...real, LIVE_SDK_APP_ID: '1400000001' }))).names).toEqual(['LIVE_SDK_APP_ID'])
  })

  it('given an EventStoreDB and no vendor, then a sandbox is run there only when that was allowed', async () => {
    const double = await startDouble()
    try {
      const tried = { PORT: '0', EVENT_STORE_URL: double.url }
      const { names, says } = await refusalOf(start(tried))
      expect([names, says]).toEqual([['EVENT_STORE_URL'], expect.stringContaining('SANDBOX=allow')])
      const allowed = start({ ...tried, SANDBOX: 'allow' })
      await allowed.shows(/\/stream\n/)
      await endOf(allowed)
      expect((await refusalOf(start({ ...real, ...tried, AUDIT_SIGNING_KEY_FILE: keyForTests() }))).names).toEqual(['EVENT_STORE_URL'])
    } finally {
      await double.close()
    }
  })
})
