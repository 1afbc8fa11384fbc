import { once } from 'node:events'
import { execFileSync } from 'node:child_process'
import { existsSync, statSync } from 'node:fs'
import { chmod, mkdir, readdir, rm, symlink, writeFile } from 'node:fs/promises'
import { createServer, type AddressInfo } from 'node:net'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { eventually } from '../../support/runner/eventually.js'
import { buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { type Program } from '../../support/programs/program.js'
import { setUpServiceProcesses } from '../../support/service/service-processes.js'
import { unknownHost } from '../../support/faults/unreachable.js'

const { start, getDirectory } = setUpServiceProcesses()
const parseReportedVariables = (program: Program) => [...program.stderr().matchAll(/^ {2}(\S+) /gm)].map(([, name]) => name!)

describe('the service, when checking settings against the file system and network at startup', () => {
  it('reports missing files and invalid hosts in the same message as malformed settings', async () => {
    const { file } = await writeKey(getDirectory())
    const keyFile = join(getDirectory(), 'key.pem')
    await writeFile(keyFile, 'no key')
    const program = start({
      ...buildTestSettings(getDirectory()),
      HOST: unknownHost,
      API_KEYS_FILE: join(getDirectory(), 'none.json'),
      AUDIT_SIGNING_KEY_FILE: keyFile,
      AUDIT_CHECKPOINT_SINK: join(file, 'sink'),
      DATA_DIR: join(file, 'data'),
      EVENT_STORE_URL: `sqlite:${join(file, 'ledger.db')}`,
      RECONCILE_RATE: 'fast',
    })
    expect(await program.ended).toMatchObject({ code: 78 })
    expect(parseReportedVariables(program).toSorted()).toEqual([
      'API_KEYS_FILE',
      'AUDIT_CHECKPOINT_SINK',
      'AUDIT_SIGNING_KEY_FILE',
      'DATA_DIR',
      'EVENT_STORE_URL',
      'HOST',
      'RECONCILE_RATE',
    ])
  })

  it.runIf(process.platform === 'linux')('reports paths that even root cannot write to', async () => {
    await writeKey(getDirectory())
    const danglingLink = join(getDirectory(), 'nowhere')
    await symlink(join(getDirectory(), 'gone'), danglingLink)
    const program = start({
      ...buildTestSettings(getDirectory()),
      DATA_DIR: '/proc/room-ledger',
      EVENT_STORE_URL: `sqlite:${getDirectory()}`,
      AUDIT_SIGNING_KEY_FILE: join(danglingLink, 'key.pem'),
      AUDIT_CHECKPOINT_SINK: '/proc',
    })
    expect(await program.ended).toMatchObject({ code: 78 })
    expect(parseReportedVariables(program).toSorted()).toEqual([
      'AUDIT_CHECKPOINT_SINK',
      'AUDIT_SIGNING_KEY_FILE',
      'DATA_DIR',
      'EVENT_STORE_URL',
    ])
  })

  it('refuses to create a new ledger in a data directory from an earlier release, and explains how to open the existing ledger', async () => {
    execFileSync('tar', ['-xzf', 'test/released/9db1f1e.tgz', '-C', getDirectory()])
    const settings = { PORT: '0', DATA_DIR: 'kept' }
    const failedProgram = start(settings)
    expect(await failedProgram.ended).toMatchObject({ code: 78 })
    const [, store] = /EVENT_STORE_URL names no ledger yet .* set EVENT_STORE_URL=(\S+)\. /.exec(failedProgram.stderr())!
    expect(existsSync(join(getDirectory(), 'kept', 'room-ledger.db'))).toBe(false)
    const runningProgram = start({ ...settings, EVENT_STORE_URL: store! })
    await runningProgram.waitForOutput(/\/stream\n/)
    expect(runningProgram.stdout()).not.toMatch(/was modified after it was closed/)
  })

  it('reports invalid settings before it starts a sandbox', async () => {
    const file = join(getDirectory(), 'file')
    await writeFile(file, '')
    const program = start({ HOST: unknownHost, PORT: '0', DATA_DIR: join(file, 'data') })
    expect(await program.ended).toMatchObject({ code: 78 })
    expect(parseReportedVariables(program).toSorted()).toEqual(['AUDIT_SIGNING_KEY_FILE', 'DATA_DIR', 'EVENT_STORE_URL', 'HOST'])
    expect(await readdir(getDirectory())).toEqual(['file'])
  })

  it('starts with PORT=0 and receives callbacks, even if other programs immediately claim any port that it releases', async () => {
    const program = start({
      PORT: '0',
      NODE_OPTIONS: `--import=${new URL('../../support/programs/take-released-ports.mjs', import.meta.url)}`,
    })
    const [, sandboxUrl] = await program.waitForOutput(/Sandbox +(http\S+)/)
    const { items } = (await (await fetch(`${sandboxUrl}/_sandbox/callbacks`)).json()) as { items: unknown[] }
    expect(items).toContainEqual(expect.objectContaining({ httpStatus: 200 }))
  })

  it.each(['PORT', 'SANDBOX_PORT'])('reports that the port in %s is in use and writes no files', async (variable) => {
    const otherServer = createServer().listen(0, '127.0.0.1')
    await once(otherServer, 'listening')
    const port = String((otherServer.address() as AddressInfo).port)
    const program = start({ PORT: '0', DATA_DIR: join(getDirectory(), 'data'), [variable]: port })
    expect(await program.ended).toMatchObject({ code: 78 })
    otherServer.close()
    expect(program.stderr()).toMatch(new RegExp(`^Port ${port} [^.]* may already be running[^.]* set ${variable} .*\\.\n$`))
    expect(await readdir(getDirectory())).toEqual([])
  })
})

describe.runIf(process.platform !== 'win32')('the service, when setting file permissions', () => {
  /** Maps each path in the directory tree to its mode. Omits files that vanish after the listing, as a running service replaces files. */
  const readFileModes = async (root: string): Promise<Record<string, string>> => {
    const names = ['', ...(await readdir(root, { recursive: true }))]
    const entries = names.map((name) => [name, statSync(join(root, name), { throwIfNoEntry: false })] as const)
    return Object.fromEntries(entries.flatMap(([name, stats]) => (stats ? [[name, (stats.mode & 0o777).toString(8)]] : [])))
  }
  const expectPrivateModes = async (root: string) => {
    const modes = await readFileModes(root)
    const directories = ['', 'sink', 'derived']
    expect(Object.entries(modes).filter(([name, mode]) => mode !== (directories.includes(name) ? '700' : '600'))).toEqual([])
    return Object.keys(modes)
  }
  const startWithUmask = (mask: number, env: Record<string, string>): Program => {
    const before = process.umask(mask)
    try {
      return start(env)
    } finally {
      process.umask(before)
    }
  }

  it("creates private files under umask 000, tightens the permissions of its own files, and leaves the user's files unchanged", async () => {
    const dataDirectory = join(getDirectory(), 'data')
    const env = {
      PORT: '0',
      DATA_DIR: dataDirectory,
      AUDIT_CHECKPOINT_SINK: join(dataDirectory, 'sink'),
      AUDIT_CHECKPOINT_INTERVAL_MS: '100',
    }
    const first = startWithUmask(0, env)
    await first.waitForOutput(/\/stream\n/)
    const writtenFiles = await eventually(
      () => expectPrivateModes(dataDirectory),
      (names) => names.includes('sink/latest.txt') && names.includes('sandbox.json'),
    )
    expect(writtenFiles).toEqual(expect.arrayContaining(['room-ledger.db-wal', 'room-ledger.db-shm', 'audit-key.pem', 'sandbox-api-key']))
    first.kill('SIGTERM')
    await first.ended

    await chmod(dataDirectory, 0o755)
    const userFile = join(dataDirectory, 'letter.txt')
    await writeFile(userFile, '')
    for (const file of [userFile, join(dataDirectory, 'room-ledger.db'), join(dataDirectory, 'audit-key.pem')]) {
      await chmod(file, 0o644)
    }
    const second = startWithUmask(0, env)
    await second.waitForOutput(/\/stream\n/)
    expect((await readFileModes(dataDirectory))['letter.txt']).toBe('644')
    await rm(userFile)
    await expectPrivateModes(dataDirectory)
    expect(second.stdout()).toMatch(/room-ledger\.db was accessible to other users \(mode 644\)\. Its mode is now 600/)
  })

  it("does not change the permissions of a shared data directory, but makes the ledger's own files private", async () => {
    const sharedDirectory = join(getDirectory(), 'shared')
    await mkdir(join(sharedDirectory, 'of-others'), { recursive: true })
    await writeFile(join(sharedDirectory, 'certificate.pem'), '')
    for (const name of ['', 'of-others', 'certificate.pem']) {
      await chmod(join(sharedDirectory, name), 0o755)
    }
    const program = start({ PORT: '0', DATA_DIR: sharedDirectory })
    await program.waitForOutput(/\/stream\n/)
    expect(await readFileModes(sharedDirectory)).toMatchObject({
      '': '755',
      'of-others': '755',
      'certificate.pem': '755',
      derived: '700',
      'room-ledger.db': '600',
      'audit-key.pem': '600',
    })
  })
})

describe('the sandbox of a service that listens on all interfaces', () => {
  const externalIpAddress = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .find(({ family, internal }) => family === 'IPv4' && !internal)?.address

  it.runIf(externalIpAddress)('is not reachable from other hosts when the service uses HOST=0.0.0.0', async () => {
    const program = start({ PORT: '0', HOST: '0.0.0.0', SANDBOX_HOST: '0.0.0.0' })
    await program.waitForOutput(/\/stream\n/)
    const [, servicePort] = /Service\s+http:\/\/[^:]+:(\d+)/.exec(program.stdout())!
    const [, sandboxPort] = /Sandbox\s+http:\/\/[^:]+:(\d+)/.exec(program.stdout())!
    expect((await fetch(`http://${externalIpAddress}:${servicePort}/health/live`)).status).toBe(200)
    await expect(fetch(`http://${externalIpAddress}:${sandboxPort}/_sandbox/rooms`)).rejects.toThrow()
    expect((await fetch(`http://127.0.0.1:${sandboxPort}/_sandbox/rooms`)).status).toBe(200)
  })
})
