import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { copyFile, mkdir, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import clientPackageJson from '../../node_modules/@eventstore/db-client/package.json' with { type: 'json' }
import packageJson from '../../package.json' with { type: 'json' }
import { startDouble } from '../double/index.js'
import { findFreePort } from '../support/runner/free-port.js'
import { readCodeBlock, startExternalProgram, type ExternalProgram } from '../support/programs/documented-programs.js'
import { buildCreateCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { startPostgres } from '../support/servers/postgres.js'
import { isFullTestRun } from '../support/runner/random-cases.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { buildTestSettings, createApiCaller, writeKey } from '../support/service/test-settings.js'
import { createWorld } from '../support/service/world.js'
import { createCallbackClient } from '../support/vendors/vendor-load.js'
import { root } from './support/compose-model.js'

const tarballName = `room-ledger-${packageJson.version}.tgz`

/** The PATH without this project's binaries. */
const systemPath = process.env['PATH']!.split(delimiter)
  .filter((directory) => !directory.includes('node_modules'))
  .join(delimiter)
/** Only `npm run test:all` installs from the Git URL, because npm then downloads everything that builds the package. */
const sources = [
  { name: 'a tarball', specifier: `./${tarballName}` },
  ...(isFullTestRun ? [{ name: 'a Git URL', specifier: `git+${pathToFileURL(root).href}` }] : []),
]

const clientGrpcRange = clientPackageJson.dependencies['@grpc/grpc-js']
/**
 * The oldest and the newest gRPC that the EventStoreDB client accepts. The newest is the one that we pin, so that a release of gRPC cannot
 * change the result. Only `npm run test:all` asks the registry for the newest.
 */
const grpcVersions = [clientGrpcRange.replace('^', ''), isFullTestRun ? clientGrpcRange : packageJson.dependencies['@grpc/grpc-js']]

const minuteMs = 60_000

describe.each(sources)('the package, installed from $name into an empty directory', ({ specifier }) => {
  let directory: string
  const run = async (PATH: string, cwd: string, command: string, ...args: string[]): Promise<string> => {
    const { stdout } = await promisify(execFile)(command, args, {
      cwd,
      env: { PATH, HOME: process.env['HOME'], NODE_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] },
    })
    return stdout
  }

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-installed-'))
    await run(process.env['PATH']!, root, 'npm', 'pack', '--pack-destination', directory)
    await run(systemPath, directory, 'npm', 'install', specifier)
  }, 15 * minuteMs)
  afterAll(() => rm(directory, { recursive: true, force: true }))

  describe('its command', () => {
    let service: ExternalProgram | undefined
    afterEach(() => service?.kill())

    it('serves the API, console, docs, and verifier page, runs the export, verify, and import commands, and stops when npx stops', async () => {
      const dataDirectory = await mkdtemp(join(directory, 'data-'))
      const env = { PATH: systemPath, PORT: '0', DATA_DIR: dataDirectory }
      const runCli = (...args: string[]) => run(systemPath, directory, 'npx', 'room-ledger', ...args)
      const keyFile = join(dataDirectory, 'sandbox-api-key')
      const findInOutput = (pattern: RegExp) => pattern.exec(service!.output())?.[1]

      service = startExternalProgram('npx', ['room-ledger', 'serve'], { cwd: directory, env })
      const url = await vi.waitUntil(() => findInOutput(/^ {2}Service +(\S+)/m), { timeout: 2 * minuteMs })
      const call = async (path: string, method = 'GET', body?: object): Promise<string> => {
        const headers = {
          Authorization: `Bearer ${findInOutput(/API key +(\S+)/)}`,
          'Content-Type': 'application/json',
          Prefer: 'wait=20',
        }
        const response = await fetch(`${url}${path}`, { method, headers, ...(body && { body: JSON.stringify(body) }) })
        expect([path, response.status]).toEqual([path, 200])
        return response.text()
      }

      await call('/v1/rooms', 'POST', { roomId: 'live-42', seatTemplate: 'Karaoke', owner: 'anna' })
      expect(JSON.parse(await call('/v1/rooms/live-42/owner', 'PUT', { newOwner: 'ben' }))).toMatchObject({ status: 'confirmed' })
      expect(JSON.parse(await call('/v1/rooms/live-42/owners')).items).toMatchObject([{ to: 'anna' }, { to: 'ben' }])
      expect(await call('/')).toContain('<script type="module"')
      expect(await call('/docs')).toContain('swagger')
      expect(await call('/verify.mjs')).toContain('createHash')
      expect(await call('/verify.html')).toContain('Content-Security-Policy')

      await writeFile(join(dataDirectory, 'ledger.vkey'), await call('/v1/audit/public-key?format=vkey'))
      await runCli('export', '--url', url, '--key-file', keyFile, '--out', join(dataDirectory, 'record.ndjson'))
      expect(await runCli('verify', join(dataDirectory, 'record.ndjson'), '--key', join(dataDirectory, 'ledger.vkey'))).toMatch(/^Verified/)

      const body = { CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: { RoomId: 'older' }, EventTime: 1_774_546_156_000 }
      await writeFile(join(dataDirectory, 'callbacks.ndjson'), JSON.stringify({ body }))
      await runCli('import', join(dataDirectory, 'callbacks.ndjson'), '--service', url, '--key-file', keyFile)
      expect(JSON.parse(await call('/v1/rooms/older'))).toMatchObject({ roomId: 'older' })

      service.stop()
      await vi.waitFor(() => expect(fetch(url)).rejects.toThrow(), { timeout: minuteMs })
      const storeUrl = `sqlite:${join(dataDirectory, 'room-ledger.db')}`
      const copyUrl = `sqlite:${join(dataDirectory, 'copy.db')}`
      await vi.waitFor(() => runCli('migrate', '--from', storeUrl, '--to', copyUrl), { timeout: minuteMs, interval: 1000 })
    })
  })

  withRequiredPrograms(['psql', 'initdb', 'postgres'], 'sync from the installed package', () => {
    it('loads a warehouse as the guide says', async () => {
      const guide = join(directory, 'node_modules/room-ledger/docs/how-to/load-a-warehouse.md')
      const port = await findFreePort()
      const [world, postgres] = await Promise.all([createWorld({ RECONCILE_RATE: '0' }), startPostgres({ port })])
      onTestFinished(async () => void (await Promise.all([world.close(), postgres.close()])))
      postgres.query("CREATE USER analytics PASSWORD 'p@ss/word'")
      postgres.query('CREATE DATABASE warehouse OWNER analytics')
      await sendCallbacks(world, buildCreateCallback('live-42', 'anna', Date.now()))
      await writeFile(join(directory, 'warehouse.key'), `${world.secret}\n`)
      const options = { cwd: directory, env: { PATH: systemPath, PGPORT: String(port), PGPASSWORD: 'p@ss/word' } }

      const command = (await readCodeBlock(guide, 'room-ledger sync')).replace('http://127.0.0.1:3000', world.url)
      const sync = startExternalProgram('sh', ['-c', command], options)
      expect([await sync.ended, sync.output()]).toEqual([[0, null], expect.stringContaining('up to date')])
      const psql = startExternalProgram(
        'psql',
        [/postgres:\S+/.exec(command)![0], '-c', await readCodeBlock(guide, '-- Live rooms')],
        options,
      )
      await psql.ended
      expect(psql.output()).toMatch(/live-42 .* anna/)
    })
  })

  it('exports only room-ledger/live-engine and room-ledger/client, to both TypeScript and Node', async () => {
    const consumer = join(directory, 'consumer')
    await mkdir(consumer)
    await writeFile(join(consumer, 'package.json'), '{"type":"module"}')
    await writeFile(
      join(consumer, 'consumer.ts'),
      `import { createCallbackReceiver, createClient, signCallback } from 'room-ledger/live-engine'
const { fact } = createCallbackReceiver({ sdkAppId: 1, token: 'token' })('{}', '?Sign=' + signCallback('token', 1))
if (fact?.type === 'OwnerChanged') fact.data.to satisfies string
// @ts-expect-error -- no fact has this type
if (fact?.type === 'OwnerUnchanged') throw new Error()
createClient({ baseUrl: '', sdkAppId: 1, adminAccount: '', secretKey: '' }).getRoomInfo({ roomId: '' }) satisfies Promise<{ owner?: string }>
`,
    )
    await copyFile(join(root, 'test/deploy/support/client-types.ts'), join(consumer, 'client.ts'))
    const runTsc = (...flags: string[]) =>
      run(process.env['PATH']!, consumer, join(root, 'node_modules/.bin/tsc'), '--noEmit', '--strict', ...flags, 'consumer.ts', 'client.ts')
    await runTsc('--module', 'nodenext')
    await runTsc('--module', 'esnext', '--moduleResolution', 'bundler')
    await writeFile(join(consumer, 'package.json'), '{"type":"commonjs"}')
    await runTsc('--module', 'nodenext')

    const script =
      "[require('room-ledger/client').createLedgerClient({ url: 'https://example.org' }).getRoom, require('room-ledger/live-engine').createClient].map((value) => typeof value).join()"
    expect(await run(systemPath, consumer, process.execPath, '--print', script)).toBe('function,function\n')

    const listExports = (name: string) =>
      run(systemPath, consumer, 'node', '--eval', `import('${name}').then((all) => console.log(Object.keys(all).join()))`)
    expect(await listExports('room-ledger/live-engine')).toMatch(/createCallbackReceiver,createClient,signCallback/)
    for (const privateModule of ['room-ledger', 'room-ledger/dist/libs/room/src/index.js']) {
      await expect(listExports(privateModule)).rejects.toThrow('ERR_PACKAGE_PATH_NOT_EXPORTED')
    }
  })

  it('includes the deployment files, but not the configuration of the documentation site', () => {
    const isIncluded = (path: string): boolean => existsSync(join(directory, 'node_modules/room-ledger', path))
    const deploymentFiles = ['systemd/room-ledger.service', 'helm/room-ledger/templates/_helpers.tpl', 'monitoring/alerts.yml']

    expect(deploymentFiles.filter((path) => !isIncluded(`deploy/${path}`))).toEqual([])
    expect(isIncluded('docs/.vitepress')).toBe(false)
  })

  it('turns off the install-time telemetry of its dependencies', async () => {
    // Install scripts run before npm writes this cache, which omits custom fields.
    await rm(join(directory, 'node_modules/.package-lock.json'))
    // @scarf/scarf runs this command, and stays silent if any package above it has this setting.
    const tree = JSON.parse(await run(systemPath, directory, 'npm', 'ls', '@scarf/scarf', '--json', '--long'))

    expect(tree.dependencies['room-ledger'].scarfSettings).toEqual({ enabled: false })
  })

  it('has a client that can be packed alone, with types for ES modules and CommonJS', async () => {
    const project = join(directory, 'client-only')
    await mkdir(project)
    await writeFile(join(project, 'package.json'), '{}')
    const tarball = await run(systemPath, project, 'npm', 'pack', '--silent', join(root, 'libs/client'))
    await run(systemPath, project, 'npm', 'install', `./${tarball.trim()}`)
    const source = await readFile(join(root, 'test/deploy/support/client-types.ts'), 'utf8')
    const files = ['client.mts', 'client.cts']
    await Promise.all(files.map((file) => writeFile(join(project, file), source.replaceAll('room-ledger/client', 'room-ledger-client'))))

    await run(process.env['PATH']!, project, join(root, 'node_modules/.bin/tsc'), '--noEmit', '--strict', '--module', 'nodenext', ...files)
    const script =
      "import('room-ledger-client').then((all) => console.log(all.createLedgerClient === require('room-ledger-client').createLedgerClient))"
    expect(await run(systemPath, project, process.execPath, '--eval', script)).toBe('true\n')
  })

  it('runs the examples in the guide to receiving callbacks', async () => {
    const guide = join(root, 'docs/how-to/receive-callbacks-in-your-own-service.md')
    for (const file of ['owners.mjs', 'send-callback.mjs']) {
      await writeFile(join(directory, file), await readCodeBlock(guide, `// ${file}`))
    }
    const env = { PATH: systemPath, PORT: String(await findFreePort()), CALLBACK_TOKEN: 'token' }
    const receiver = startExternalProgram('node', ['owners.mjs'], { cwd: directory, env })
    try {
      const send = () => promisify(execFile)('node', ['send-callback.mjs'], { cwd: directory, env })
      expect((await vi.waitFor(send, { timeout: minuteMs })).stdout).toBe('200 {"ActionStatus":"OK","ErrorInfo":"","ErrorCode":0}\n')
      expect(receiver.output()).toBe('live-42 belongs to ben\n')
    } finally {
      await receiver.kill()
    }
  })

  // The EventStoreDB client then uses the project's gRPC instead of ours, and the adapter wraps private methods of that copy.
  it.each(grpcVersions)(
    'records a callback on EventStoreDB in a project that has gRPC %s',
    async (version) => {
      await run(systemPath, directory, 'npm', 'install', '--no-audit', `@grpc/grpc-js@${version}`)
      const clientPath = join(directory, 'node_modules/@eventstore/db-client/package.json')
      expect(createRequire(clientPath).resolve('@grpc/grpc-js/package.json')).toBe(
        await realpath(join(directory, 'node_modules/@grpc/grpc-js/package.json')),
      )
      const double = await startDouble({ tls: true })
      onTestFinished(() => double.close())
      const dataDirectory = await mkdtemp(join(directory, 'data-'))
      const callApi = createApiCaller((await writeKey(dataDirectory)).secret)
      const port = await findFreePort()
      const url = `http://127.0.0.1:${port}`
      const env = { ...buildTestSettings(dataDirectory), PORT: String(port), EVENT_STORE_URL: double.url }

      const program = join(directory, 'node_modules/room-ledger/bin/room-ledger.js')
      const service = startExternalProgram(process.execPath, [program, 'serve'], { cwd: directory, env })
      onTestFinished(() => service.kill())
      const expectReady = async () => {
        const response = await fetch(`${url}/health/ready`).catch(() => undefined)
        expect(response?.status, service.output()).toBe(200)
      }
      await vi.waitFor(expectReady, { timeout: 2 * minuteMs, interval: 250 })
      const vendor = createCallbackClient(url, 1)
      await vendor.send(buildCreateCallback('live-42', 'anna', Date.now()))
      await vendor.close()

      const expectOwner = async () =>
        expect((await callApi(`${url}/v1/rooms/live-42/owners`, 'GET')).body.items).toMatchObject([{ to: 'anna' }])
      await vi.waitFor(expectOwner, { timeout: minuteMs, interval: 250 })
    },
    10 * minuteMs,
  )
})
