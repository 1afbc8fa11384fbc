import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { freePort } from '../support/free-port.js'
import { codeOf, startForeign, type ForeignProgram } from '../support/how-to.js'
import { root } from './support/compose-model.js'

/** The PATH without this project's binaries. The system's Node may be older than the project's. */
const ownPath = process.env['PATH']!.split(delimiter)
  .filter((folder) => !folder.includes('node_modules'))
  .join(delimiter)
const nodes = {
  "the machine's own Node": ownPath,
  [`Node ${process.versions.node}`]: [dirname(process.execPath), ownPath].join(delimiter),
}
/** `npm run test:all` also installs from the repository's Git URL. */
const fromGit = process.env['INSTALL_FROM'] === 'git'

const minutes = 60_000

describe(`the package, installed from ${fromGit ? 'a Git URL' : 'a tarball'} into an empty directory`, { timeout: 5 * minutes }, () => {
  let folder: string
  const run = async (PATH: string, cwd: string, command: string, ...args: string[]): Promise<string> => {
    const { stdout } = await promisify(execFile)(command, args, { cwd, env: { PATH, HOME: process.env['HOME'] } })
    return stdout
  }

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'room-ledger-installed-'))
    await run(process.env['PATH']!, root, 'npm', 'pack', '--pack-destination', folder)
    await run(ownPath, folder, 'npm', 'install', fromGit ? `git+file://${root}` : './room-ledger-0.2.0.tgz')
  }, 15 * minutes)
  afterAll(() => rm(folder, { recursive: true, force: true }))

  describe.each(Object.entries(nodes))('on %s', (_name, PATH) => {
    let service: ForeignProgram | undefined
    afterEach(() => service?.kill())

    it('serves the API, console, docs, and verifier page, runs the export, verify, and import commands, and stops when npx stops', async () => {
      const data = await mkdtemp(join(folder, 'data-'))
      const env = { PATH, PORT: '0', DATA_DIR: data }
      const ledger = (...args: string[]) => run(PATH, folder, 'npx', 'room-ledger', ...args)
      const key = join(data, 'sandbox-api-key')
      const shown = (pattern: RegExp) => pattern.exec(service!.output())?.[1]

      service = startForeign('npx', ['room-ledger', 'serve'], { cwd: folder, env })
      const url = await vi.waitUntil(() => shown(/^ {2}Service +(\S+)/m), { timeout: 2 * minutes })
      const call = async (path: string, method = 'GET', body?: object): Promise<string> => {
        const headers = { Authorization: `Bearer ${shown(/API key +(\S+)/)}`, 'Content-Type': 'application/json', Prefer: 'wait=20' }
        const answer = await fetch(`${url}${path}`, { method, headers, ...(body && { body: JSON.stringify(body) }) })
        expect([path, answer.status]).toEqual([path, 200])
        return answer.text()
      }

      await call('/v1/rooms', 'POST', { roomId: 'live-42', seatTemplate: 'Karaoke', owner: 'anna' })
      expect(JSON.parse(await call('/v1/rooms/live-42/owner', 'PUT', { newOwner: 'ben' }))).toMatchObject({ status: 'confirmed' })
      expect(JSON.parse(await call('/v1/rooms/live-42/owners')).items).toMatchObject([{ to: 'anna' }, { to: 'ben' }])
      expect(await call('/')).toContain('<script type="module"')
      expect(await call('/docs')).toContain('swagger')
      expect(await call('/verify.mjs')).toContain('createHash')
      expect(await call('/verify.html')).toContain('Content-Security-Policy')

      await writeFile(join(data, 'ledger.vkey'), await call('/v1/audit/public-key?format=vkey'))
      await ledger('export', '--url', url, '--key-file', key, '--out', join(data, 'record.ndjson'))
      expect(await ledger('verify', join(data, 'record.ndjson'), '--key', join(data, 'ledger.vkey'))).toMatch(/^Verified/)

      const body = { CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: { RoomId: 'older' }, EventTime: 1_774_546_156_000 }
      await writeFile(join(data, 'callbacks.ndjson'), JSON.stringify({ body }))
      await ledger('import', join(data, 'callbacks.ndjson'), '--service', url, '--key-file', key)
      expect(JSON.parse(await call('/v1/rooms/older'))).toMatchObject({ roomId: 'older' })

      service.stop()
      await vi.waitFor(() => expect(fetch(url)).rejects.toThrow(), { timeout: minutes })
      const store = `sqlite:${join(data, 'room-ledger.db')}`
      const copy = `sqlite:${join(data, 'copy.db')}`
      await vi.waitFor(() => ledger('migrate', '--from', store, '--to', copy), { timeout: minutes, interval: 1000 })
    })
  })

  it('exports only room-ledger/live-engine and room-ledger/client, to both TypeScript and Node', async () => {
    const consumer = join(folder, 'consumer')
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
    const tsc = (...how: string[]) =>
      run(process.env['PATH']!, consumer, join(root, 'node_modules/.bin/tsc'), '--noEmit', '--strict', ...how, 'consumer.ts', 'client.ts')
    await tsc('--module', 'nodenext')
    await tsc('--module', 'esnext', '--moduleResolution', 'bundler')

    const load = (name: string) =>
      run(ownPath, consumer, 'node', '--eval', `import('${name}').then((all) => console.log(Object.keys(all).join()))`)
    expect(await load('room-ledger/live-engine')).toMatch(/createCallbackReceiver,createClient,signCallback/)
    for (const closed of ['room-ledger', 'room-ledger/dist/libs/room/src/index.js']) {
      await expect(load(closed)).rejects.toThrow('ERR_PACKAGE_PATH_NOT_EXPORTED')
    }
  })

  it('includes the deployment files, but not the configuration of the documentation site', () => {
    const isIncluded = (path: string): boolean => existsSync(join(folder, 'node_modules/room-ledger', path))
    const deploymentFiles = ['systemd/room-ledger.service', 'helm/room-ledger/templates/_helpers.tpl', 'monitoring/alerts.yml']

    expect(deploymentFiles.filter((path) => !isIncluded(`deploy/${path}`))).toEqual([])
    expect(isIncluded('docs/.vitepress')).toBe(false)
  })

  it('runs the example in the guide to building a dashboard', async () => {
    const page = join(root, 'docs/how-to/build-a-dashboard.md')
    const project = await mkdtemp(join(tmpdir(), 'room-ledger-dashboard-'))
    onTestFinished(() => rm(project, { recursive: true, force: true }))
    await copyFile(join(folder, 'room-ledger-0.2.0.tgz'), join(project, 'room-ledger-0.2.0.tgz'))
    await run(ownPath, project, 'sh', '-ec', await codeOf(page, 'npm init -y'))
    await writeFile(join(project, 'dashboard.mjs'), await codeOf(page, '// dashboard.mjs'))
    const service = startForeign('npx', ['room-ledger', 'serve'], { cwd: project, env: { PORT: '0' } })
    onTestFinished(() => service.kill())
    const [, url, apiKey] = await vi.waitUntil(() => /Service +(\S+).*API key +(\S+)/s.exec(service.output()), { timeout: 2 * minutes })

    const commands = (await codeOf(page, 'node dashboard.mjs')).replace('http://127.0.0.1:3000', url!).replace('…', apiKey!)
    const dashboard = startForeign('sh', ['-ec', commands], { cwd: project, env: { PATH: ownPath } })
    onTestFinished(() => dashboard.kill())

    await expect.poll(() => dashboard.output()).toContain(await codeOf(page, 'The transfer is confirmed'))
    expect(dashboard.output()).toContain('karaoke-night is owned by carla')
  })

  it('runs the examples in the guide to receiving callbacks', async () => {
    const page = join(root, 'docs/how-to/receive-callbacks-in-your-own-service.md')
    for (const file of ['owners.mjs', 'send-callback.mjs']) {
      await writeFile(join(folder, file), await codeOf(page, `// ${file}`))
    }
    const env = { PATH: ownPath, PORT: String(await freePort()), CALLBACK_TOKEN: 'token' }
    const receiver = startForeign('node', ['owners.mjs'], { cwd: folder, env })
    try {
      const send = () => promisify(execFile)('node', ['send-callback.mjs'], { cwd: folder, env })
      expect((await vi.waitFor(send, { timeout: minutes })).stdout).toBe('200 {"ActionStatus":"OK","ErrorInfo":"","ErrorCode":0}\n')
      expect(receiver.output()).toBe('live-42 belongs to ben\n')
    } finally {
      await receiver.kill()
    }
  })
})
