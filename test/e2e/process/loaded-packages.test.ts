import { readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { setup as buildAll } from '../../browser/build-console.js'
import { runProgram, waitForUrl } from '../../support/programs/program.js'
import { buildTestSettings, writeKey } from '../../support/service/test-settings.js'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const moduleLogger = join(root, 'test/support/programs/list-modules.mjs')

// Other tests run a bundle of the program. This test runs the same files as `npm start`.
let directory: string
beforeAll(async () => {
  await buildAll()
  directory = await mkdtemp(join(tmpdir(), 'room-ledger-built-'))
})
afterAll(() => rm(directory, { recursive: true, force: true }))

it('each thread loads only the packages that it needs when the service runs on SQLite without OIDC or tracing', async () => {
  const { secret } = await writeKey(directory)
  const moduleLogFile = join(directory, 'modules')
  const env = { ...buildTestSettings(directory), NODE_OPTIONS: `--import=${moduleLogger}`, LOADED_MODULES: moduleLogFile }
  const program = runProgram(['serve'], env, directory, root)
  const url = await waitForUrl(program)
  expect((await fetch(`${url}/v1/rooms`, { headers: { Authorization: `Bearer ${secret}` } })).status).toBe(200)
  expect(await (await fetch(url)).text()).toContain('<title>Room Ledger')
  program.kill('SIGTERM')
  expect(await program.ended).toMatchObject({ code: 0 })

  const loadedModules = [...readFileSync(moduleLogFile, 'utf8').matchAll(/^(\d+) .*\/node_modules\/((?:@[^/]+\/)?[^/]+)/gm)]
  const listPackages = (isWanted: (thread: string) => boolean) =>
    new Set(loadedModules.filter(([, thread]) => isWanted(thread!)).map(([, , name]) => name))
  const [mainPackages, workerPackages] = [listPackages((thread) => thread === '0'), listPackages((thread) => thread !== '0')]
  expect(mainPackages).toContain('@nestjs/core')
  expect(workerPackages).toContain('lru-cache')
  const unusedPackages = [
    '@eventstore/db-client',
    '@grpc/grpc-js',
    'jose',
    'openid-client',
    '@opentelemetry/sdk-trace',
    '@opentelemetry/exporter-trace-otlp-http',
  ]
  for (const name of unusedPackages) {
    expect(mainPackages).not.toContain(name)
  }
  for (const name of ['@eventstore/db-client', '@nestjs/core', '@prometheus-io/client', 'undici']) {
    expect(workerPackages).not.toContain(name)
  }
})
