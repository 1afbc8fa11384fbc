import { execFile } from 'node:child_process'
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import clientPackage from '../../../libs/client/package.json' with { type: 'json' }
import servicePackage from '../../../package.json' with { type: 'json' }
import { readCodeBlock, startExternalProgram, type ExternalProgram } from '../../support/programs/documented-programs.js'

const guide = 'docs/how-to/build-a-dashboard.md'

describe('the guide to building a dashboard, followed in an empty project with the packed client', () => {
  let project: string
  let service: ExternalProgram
  const env: Record<string, string> = {}
  const run = async (command: string, ...args: string[]) =>
    (await promisify(execFile)(command, args, { cwd: project, env: { ...process.env, ...env } })).stdout

  beforeAll(async () => {
    project = await mkdtemp(join(tmpdir(), 'room-ledger-dashboard-'))
    await run('npm', 'pack', resolve('libs/client'))
    const serviceEnv = { PORT: '0', DATA_DIR: join(project, 'data') }
    service = startExternalProgram(process.execPath, [resolve('bin/room-ledger.js'), 'serve'], { cwd: project, env: serviceEnv })
    await run('sh', '-ec', await readCodeBlock(guide, 'npm init -y'))
    for (const file of ['widgets.mjs', 'dashboard.mjs', 'my-earnings.mjs']) {
      await writeFile(join(project, file), await readCodeBlock(guide, `// ${file}`))
    }
    const [, url, apiKey] = await vi.waitUntil(() => /Service +(\S+).*API key +(\S+)/s.exec(service.output()), { timeout: 120_000 })
    Object.assign(env, { LEDGER_URL: url, API_KEY: apiKey })
    const readFirstPage = async () => (await fetch(`${url}/v1/rooms?limit=1`, { headers: { Authorization: `Bearer ${apiKey}` } })).text()
    await vi.waitUntil(async () => !(await readFirstPage()).includes('indexLag'), { timeout: 120_000 })
  })
  afterAll(async () => {
    await service.kill()
    await rm(project, { recursive: true, force: true })
  })

  it("installs only the client and its HTTP library, in the service's versions", async () => {
    const packages = (await readdir(join(project, 'node_modules'))).filter((name) => !name.startsWith('.'))

    expect(packages).toEqual(['openapi-fetch', 'openapi-typescript-helpers', 'room-ledger-client'])
    expect(servicePackage).toMatchObject({ version: clientPackage.version, dependencies: clientPackage.dependencies })
  })

  it('fills each widget with one request', async () => {
    await writeFile(
      join(project, 'log-requests.mjs'),
      "const send = fetch; globalThis.fetch = (request) => (console.log('request'), send(request))",
    )

    const output = await run('node', '--import', './log-requests.mjs', 'widgets.mjs')

    expect(output).toMatch(/^(request\n[\w ]+: [^\n0][^\n]*\n){6}$/)
    expect(output).not.toContain('undefined')
  })

  it("returns only the signed-in host's earnings from the backend route", async () => {
    const script = `import { myEarnings } from './my-earnings.mjs'
      const response = { json: (body) => console.log([...new Set(body.items.map(({ account }) => account))].join()), sendStatus: console.log }
      await myEarnings({ user: { account: 'carla' }, query: { owner: 'anna' } }, response)
      await myEarnings({}, response)`

    expect(await run('node', '--input-type=module', '--eval', script)).toBe('carla\n401\n')
  })

  it('works from CommonJS', async () => {
    const script = `require('room-ledger-client').createLedgerClient({ url: process.env.LEDGER_URL, apiKey: process.env.API_KEY })
      .getRoom({ roomId: 'karaoke-night' }).then(({ owner }) => console.log(owner))`

    expect(await run(process.execPath, '--eval', script)).toBe('carla\n')
  })

  it('transfers a room and follows the change', async () => {
    const dashboard = startExternalProgram('node', ['dashboard.mjs'], { cwd: project, env })
    onTestFinished(() => dashboard.kill())

    await expect.poll(() => dashboard.output()).toContain(await readCodeBlock(guide, 'The transfer is confirmed'))
    expect(dashboard.output()).toContain('karaoke-night is owned by carla')
  })
})
