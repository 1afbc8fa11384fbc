import { readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { setup as buildAll } from '../../browser/build-console.js'
import { runProgram, urlOf } from '../../support/program.js'
import { settingsFor, writeKey } from '../../support/settings-for.js'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const listing = join(root, 'test/support/list-modules.mjs')

// Other tests run a bundle of the program. This test runs the same files as `npm start`.
let folder: string
beforeAll(async () => {
  await buildAll()
  folder = await mkdtemp(join(tmpdir(), 'room-ledger-built-'))
})
afterAll(() => rm(folder, { recursive: true, force: true }))

it('each thread loads only the packages that it needs when the service runs on SQLite without OIDC or tracing', async () => {
  const { secret } = await writeKey(folder)
  const list = join(folder, 'modules')
  const env = { ...settingsFor(folder), NODE_OPTIONS: `--import=${listing}`, LOADED_MODULES: list }
  const program = runProgram(['serve'], env, folder, root)
  const url = await urlOf(program)
  expect((await fetch(`${url}/v1/rooms`, { headers: { Authorization: `Bearer ${secret}` } })).status).toBe(200)
  expect(await (await fetch(url)).text()).toContain('<title>Room Ledger')
  program.kill('SIGTERM')
  expect(await program.ended).toMatchObject({ code: 0 })

  const loaded = [...readFileSync(list, 'utf8').matchAll(/^(\d+) .*\/node_modules\/((?:@[^/]+\/)?[^/]+)/gm)]
  const packagesOf = (isWanted: (thread: string) => boolean) =>
    new Set(loaded.filter(([, thread]) => isWanted(thread!)).map(([, , name]) => name))
  const [main, readSide] = [packagesOf((thread) => thread === '0'), packagesOf((thread) => thread !== '0')]
  expect(main).toContain('@nestjs/core')
  expect(readSide).toContain('lru-cache')
  const forOthers = [
    '@eventstore/db-client',
    '@grpc/grpc-js',
    'jose',
    'openid-client',
    '@opentelemetry/sdk-trace',
    '@opentelemetry/exporter-trace-otlp-http',
  ]
  for (const name of forOthers) {
    expect(main).not.toContain(name)
  }
  for (const name of ['@eventstore/db-client', '@nestjs/core', 'prom-client', 'undici']) {
    expect(readSide).not.toContain(name)
  }
})
