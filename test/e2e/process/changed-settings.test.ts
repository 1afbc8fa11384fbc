import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { closedAddress } from '../../support/faults/unreachable.js'
import { callProgram } from '../../support/programs/call-program.js'
import { runProgram, waitForUrl } from '../../support/programs/program.js'
import { adminAccount, buildTestSettings, createApiCaller, sdkAppId, secretKey, writeKey } from '../../support/service/test-settings.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { createSandbox } from '../../support/vendors/sandbox.js'

const vendor = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount] })
beforeAll(() => vendor.listen(0))
afterAll(() => vendor.close())

let directory: string
let settings: Record<string, string>
let callApi: ReturnType<typeof createApiCaller>
const getReportPath = () => join(directory, 'data', 'settings-report.json')
const editEnvFile = (changes = {}) => {
  settings = { ...settings, ...changes }
  const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`)
  fs.writeFileSync(join(directory, '.env'), lines.join(''))
}
beforeEach(async () => {
  directory = fs.mkdtempSync(join(tmpdir(), 'room-ledger-changed-settings-'))
  onTestFinished(() => fs.rmSync(directory, { recursive: true }))
  callApi = createApiCaller((await writeKey(directory)).secret)
  settings = { ...buildTestSettings(directory, vendor.url), DATA_DIR: join(directory, 'data'), PORT: String(await findFreePort()) }
  editEnvFile()
})

const start = async ({ env = {}, args = [], cwd = directory } = {}) => {
  const program = runProgram(['serve', ...args], env, cwd)
  const stop = (signal: NodeJS.Signals = 'SIGKILL') => {
    program.kill(signal)
    return program.ended
  }
  onTestFinished(async () => void (await stop()))
  return { program, stop, url: await waitForUrl(program) }
}
const runDoctor = async (env = {}) => {
  const { stdout } = await callProgram(['doctor'], env, directory)
  expect(stdout).not.toContain(secretKey)
  return stdout
}
const clean = /^ok +restart +no setting has changed/m

describe('doctor beside a running service', () => {
  it('names each changed setting until the restart, as do the log and the status', async () => {
    const tokenFile = join(directory, 'token')
    fs.writeFileSync(tokenFile, 'the-first-callback-token')
    editEnvFile({ LIVE_CALLBACK_TOKEN: '', LIVE_CALLBACK_TOKEN_FILE: tokenFile })
    const { program, stop, url } = await start()
    const findItem = async (serviceUrl: string) =>
      (await callApi(`${serviceUrl}/v1/status`, 'GET')).body.checklist.find(({ id }) => id === 'settings-applied')
    expect(await runDoctor()).toMatch(clean)

    fs.mkdirSync(join(directory, 'sink'))
    editEnvFile({ AUDIT_CHECKPOINT_SINK: join(directory, 'sink') })
    const output = await runDoctor()
    expect(output).toMatch(/^fix +restart +AUDIT_CHECKPOINT_SINK changed after the service started\. Restart the service/m)
    expect(output).toMatch(/^note +sink +with the new settings: /m)
    expect(output).not.toMatch(/^ok +sink/m)

    fs.writeFileSync(tokenFile, 'the-second-callback-token')
    editEnvFile({ PORT: String(await findFreePort()), RECONCILE_RATE: '', REQUIRE_REASON: 'true' })
    const names = 'AUDIT_CHECKPOINT_SINK, LIVE_CALLBACK_TOKEN_FILE, PORT, RECONCILE_RATE, REQUIRE_REASON changed'
    expect(await runDoctor()).toMatch(new RegExp(`^fix +restart +${names}`, 'm'))
    expect(await findItem(url)).toMatchObject({ ok: false, isUrgent: true, detail: expect.stringContaining(names) })
    await program.waitForOutput(new RegExp(names))
    expect(await (await fetch(`${url}/health/ready`)).text()).not.toContain('REQUIRE_REASON')
    expect(fs.readFileSync(getReportPath(), 'utf8') + program.output()).not.toMatch(new RegExp(`${secretKey}|callback-token`))

    await stop('SIGTERM')
    expect(fs.existsSync(getReportPath())).toBe(false)
    const restarted = await start()
    expect(await runDoctor()).toMatch(clean)
    expect(await runDoctor()).toMatch(/^ok +sink/m)
    expect(await findItem(restarted.url)).toBeUndefined()
  })

  it("finds the service at its unit's own port", async () => {
    const { url } = await start({ env: { PORT: String(await findFreePort()), LOG_LEVEL: 'debug' } })

    const output = await runDoctor()

    expect(output).toMatch(clean)
    expect(output).toMatch(/^ok +read models/m)
    expect(output).toContain(`is in use by the service at ${url};`)

    // A container's port can be published under another number.
    const report = JSON.parse(fs.readFileSync(getReportPath(), 'utf8'))
    fs.writeFileSync(getReportPath(), JSON.stringify({ ...report, hostname: 'a-container', localUrl: `http://${closedAddress}` }))
    expect(await runDoctor({ PORT: new URL(url).port })).toContain(`is in use by the service at ${url};`)
  })

  it('only warns about the environment, also beside --inbox-only', async () => {
    editEnvFile({ LOG_LEVEL: 'error' })
    const { program } = await start({ env: { LOG_LEVEL: 'info', REQUIRE_REASON: 'true' }, args: ['--inbox-only'] })

    const output = await runDoctor({ LIVE_SECRET_KEY: 'an-old-key-from-the-shell', RETENTION_DAYS: '30' })

    expect(program.stderr()).toBe('Warning: LOG_LEVEL in .env is ignored, because the environment sets another value.\n')
    expect(output).toMatch(clean)
    expect(output).not.toContain('an-old-key')
    expect(output.match(/^note +(settings|service) .*/gm)).toEqual([
      'note  settings      LIVE_SECRET_KEY in .env is ignored, because the environment sets another value.',
      "note  service       LOG_LEVEL in .env is ignored, because the running service's environment sets another value",
      'note  service       RETENTION_DAYS is set in this shell, but not for the running service',
    ])
  })

  it.each([
    ["the service's environment overrides its line", { inFile: 'first', inService: 'second' }, 'note'],
    ['the shell overrides its line', { inFile: 'first', inShell: 'second' }, 'note'],
    ['only the shell sets it', { inShell: 'first' }, 'note'],
    ['the shell and the service override its line alike', { inFile: 'first', inService: 'second', inShell: 'second' }, 'ok'],
    ['the shell repeats its line', { inFile: 'first', inShell: 'first' }, 'ok'],
  ])('approves a sink only if the service uses it: %s', async (_, { inFile, inService, inShell }, verdict) => {
    fs.mkdirSync(join(directory, 'first'))
    fs.mkdirSync(join(directory, 'second'))
    const useSink = (name) => (name ? { AUDIT_CHECKPOINT_SINK: join(directory, name) } : {})
    editEnvFile(useSink(inFile))
    await start({ env: { ...useSink(inService), LOG_LEVEL: 'debug' } })

    const output = await runDoctor(useSink(inShell))

    expect(output.match(/^\w+(?= +sink )/m)[0]).toBe(verdict)
    expect(output.includes('the service may use another AUDIT_CHECKPOINT_SINK')).toBe(verdict === 'note')
    expect(output).toMatch(clean)
    expect(output).toMatch(/^ok +vendor/m)
  })

  it("approves neither the vendor with the shell's own proxy settings, nor a signing key that the service's environment replaces", async () => {
    editEnvFile({ AUDIT_SIGNING_KEY_FILE: '' })
    await start({ env: { AUDIT_SIGNING_KEY_FILE: join(directory, 'other-key.pem') } })

    const output = await runDoctor({ no_proxy: '127.0.0.1' })

    expect(output).toMatch(/^note +vendor +the service may use another no_proxy: /m)
    expect(output).toMatch(/^note +audit key +the service may use another AUDIT_SIGNING_KEY_FILE: /m)
    expect(output).toMatch(/^ok +API keys/m)
  })

  it("does not approve the shell's own credentials beside --inbox-only, which cannot compare them", async () => {
    editEnvFile({ LIVE_SECRET_KEY: 'a-wrong-key-in-the-file' })
    await start({ args: ['--inbox-only'] })

    const output = await runDoctor({ LIVE_SECRET_KEY: secretKey, LIVE_CALLBACK_TOKEN: 'a-token-from-the-shell' })

    expect(output).toMatch(/^note +vendor +the service may use another LIVE_SECRET_KEY: /m)
    expect(output).toMatch(/^note +callbacks +the service may use another LIVE_CALLBACK_TOKEN: /m)
  })

  it('does not approve an environment whose source it cannot see', async () => {
    fs.rmSync(join(directory, '.env'))
    await start({ env: { ...settings, LOG_LEVEL: 'debug' }, args: ['--inbox-only'] })

    expect(await runDoctor(settings)).toMatch(/^skip +restart +the environment was not checked/m)
  })

  it('notices an edit if a supervisor reads .env for a service in another directory', async () => {
    const cwd = join(directory, 'elsewhere')
    fs.mkdirSync(cwd)
    await start({ env: { ...settings, LOG_LEVEL: 'debug' }, args: ['--inbox-only'], cwd })
    expect(await runDoctor()).toMatch(clean)

    editEnvFile({ RECONCILE_RATE: '2' })
    expect(await runDoctor()).toMatch(/^fix +restart +\S+\.env changed after the service started/m)

    editEnvFile({ REQUIRE_REASON: 'true' })
    expect(await runDoctor()).toMatch(/^fix +restart +The running service started without REQUIRE_REASON\./m)
  })

  it("approves nothing by another DATA_DIR, or by a killed service's report", async () => {
    const { stop } = await start()
    const notChecked = /^skip +restart +not checked, because no running service .* If you have changed DATA_DIR, restart/m
    expect(await runDoctor({ DATA_DIR: join(directory, 'other') })).toMatch(notChecked)

    // An older release holds the same locks, and leaves the report alone.
    const report = JSON.parse(fs.readFileSync(getReportPath(), 'utf8'))
    const endedProgram = runProgram(['--version'], {})
    await endedProgram.ended
    fs.writeFileSync(getReportPath(), JSON.stringify({ ...report, pid: endedProgram.pid }))
    expect(await runDoctor()).toMatch(/^skip +restart +not checked, because the service reports no settings/m)

    await stop()
    fs.writeFileSync(getReportPath(), JSON.stringify({ ...report, pid: process.pid }))
    expect(await runDoctor()).toMatch(notChecked)
  })
})
