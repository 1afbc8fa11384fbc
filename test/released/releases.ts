import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll } from 'vitest'
import { createSandbox, type Sandbox } from '../../apps/sandbox/src/index.js'
import { startService, type RunningService } from '../../apps/service/src/startup/start.js'
import { eventually } from '../support/runner/eventually.js'
import { buildReleaseSettings } from './release-settings.js'
import type { RecordedResponse } from './scenario.js'

/** The commit of 0.15.0. Only its interface is promised. */
export const lastRelease = 'eb771ec'

/** The commits of all releases. Their data must open. */
export const allReleases = readdirSync(import.meta.dirname)
  .filter((name) => name.endsWith('.tgz'))
  .map((name) => name.replace('.tgz', ''))

/** Unpacks a release's archive for the tests of one file. See `add-release.ts` for its contents. */
export const unpackRelease = (release: string) => {
  const home = mkdtempSync(join(tmpdir(), 'room-ledger-released-'))
  execFileSync('tar', ['-xzf', join(import.meta.dirname, `${release}.tgz`), '-C', home])
  afterAll(() => rmSync(home, { recursive: true }))
  const read = <Content>(file: string): Content => JSON.parse(readFileSync(join(home, file), 'utf8')) as Content
  return { release, home, read }
}

/** Runs the current service on an unpacked release's data, during the tests of the enclosing `describe`. */
export const serveRelease = (home: string) => {
  const dataDirectory = join(home, 'kept')
  const legacyLedgerFile = join(home, 'data/room-ledger.db')
  let sandbox: Sandbox
  let service: RunningService
  const start = (overrides: Record<string, string> = {}): Promise<RunningService> =>
    startService({
      ...buildReleaseSettings(dataDirectory, sandbox.url),
      ...overrides,
    })

  beforeAll(async () => {
    sandbox = createSandbox({ stateFile: join(dataDirectory, 'sandbox.json') })
    await sandbox.listen(0)
    // Release 9db1f1e stored its ledger outside DATA_DIR.
    service = await start(existsSync(legacyLedgerFile) ? { EVENT_STORE_URL: `sqlite:${legacyLedgerFile}` } : {})
    await eventually(
      async () => (await sendRequest({ method: 'GET', path: '/v1/projections' })).answer as { items: { caughtUp: boolean }[] },
      ({ items }) => items.every(({ caughtUp }) => caughtUp),
    )
  })
  afterAll(async () => {
    await service.stop()
    await sandbox.close()
  })

  const sendRequest = async ({ method, path, headers, body }: Pick<RecordedResponse, 'method' | 'path' | 'headers' | 'body'>) => {
    const key = readFileSync(join(dataDirectory, 'sandbox-api-key'), 'utf8').trim()
    const contentTypeHeader = body && { 'Content-Type': 'application/json' }
    const response = await fetch(service.url + path, {
      method,
      headers: { Authorization: `Bearer ${key}`, ...contentTypeHeader, ...headers },
      ...(body && { body: JSON.stringify(body) }),
    })
    const text = await response.text()
    return { status: response.status, answer: /[/+]json/.test(response.headers.get('Content-Type') ?? '') ? JSON.parse(text) : text }
  }

  return { dataDirectory, start, sendRequest, getServiceUrl: () => service.url, getSandboxUrl: () => sandbox.url }
}
