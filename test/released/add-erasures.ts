import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { brotliCompressSync } from 'node:zlib'
import { createSandbox } from '../../apps/sandbox/src/index.js'
import { playErasureStory, storySettings } from '../support/steps/erasure-story.js'
import { eventually } from '../support/runner/eventually.js'
import { adminAccount, buildTestSettings, sdkAppId, secretKey, writeKey } from '../support/service/test-settings.js'

/**
 * Adds a fixture for `erasures.test.ts`: a release's exports from before and after its erasures and its retention. Add one for each release
 * that changes what either does to an event.
 *
 *   node -C source --import ./test/support/programs/run-typescript.mjs test/released/add-erasures.ts BUILT_CHECKOUT COMMIT
 */
const [checkout, commit] = process.argv.slice(2)
const directory = mkdtempSync(join(tmpdir(), 'room-ledger-release-'))
const { secret } = await writeKey(directory, { mayActFor: true, scopes: ['admin', 'audit:read', 'rooms:read', 'rooms:command'] })
const sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount] })
await sandbox.listen(0)

const withRelease = async (settings: object, use) => {
  // A release rejects a setting that it does not know.
  const manual = readFileSync(join(checkout, 'docs/reference/settings.md'), 'utf8')
  const knownSettings = Object.entries({ ...storySettings, ...settings }).filter(([name]) => manual.includes(name))
  const env = { ...buildTestSettings(directory, sandbox.url), ...Object.fromEntries(knownSettings) }
  const args = [resolve(checkout, 'dist/apps/cli/src/main.js'), 'serve']
  const program = spawn(process.execPath, args, { cwd: directory, env, stdio: ['ignore', 'pipe', 'inherit'] })
  const exit = once(program, 'exit')
  let output = ''
  program.stdout.on('data', (chunk) => (output += String(chunk)))
  try {
    const url = await eventually(() => output.match(/http:\/\/127\.0\.0\.1:\d+/g)?.find((each) => each !== sandbox.url), Boolean)
    const get = async (path: string) => (await fetch(url + path, { headers: { Authorization: `Bearer ${secret}` } })).text()
    await eventually(async () => (await fetch(`${url}/health/ready`)).ok, Boolean)
    return await use(url, get)
  } finally {
    program.kill()
    await exit
  }
}

try {
  const exports = await withRelease({}, (url) => playErasureStory({ url, secret }))
  await withRelease({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' }, async (_, get) => {
    await eventually(async () => JSON.parse(await get('/v1/status')).retention.rooms, Boolean)
    const last = await eventually(
      () => get('/v1/audit/export').catch(() => ''),
      (text) => text.includes('{"checkpoint":'),
    )
    const fixture = { key: await get('/v1/audit/public-key'), exports: [...exports, last] }
    writeFileSync(join(import.meta.dirname, 'erasures', `${commit}.json.br`), brotliCompressSync(JSON.stringify(fixture)))
  })
} finally {
  await sandbox.close()
  rmSync(directory, { recursive: true })
}
