import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { appendFile, cp, mkdtemp, readdir, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { findFreePort } from '../support/runner/free-port.js'
import { startExternalProgram, type ExternalProgram } from '../support/programs/documented-programs.js'
import { root } from './support/compose-model.js'

const waitOptions = { timeout: 240_000, interval: 100 }

describe('the Nest CLI in a fresh clone', { timeout: 600_000 }, () => {
  let clone: string
  let env: { PORT: string; SANDBOX_PORT: string }
  let program: ExternalProgram | undefined

  const waitForStart = (count: number): Promise<void> =>
    vi.waitFor(() => expect(program!.output().match(/Room Ledger is ready/g) ?? [], program!.output()).toHaveLength(count), waitOptions)

  const expectServiceAndSandbox = async (): Promise<void> => {
    const apiKey = /API key +(\S+)/.exec(program!.output())![1]
    const response = await fetch(`http://127.0.0.1:${env.PORT}/v1/rooms/morning-show/owners`, {
      headers: { Authorization: `Bearer ${apiKey}` },
    })
    expect(response.status).toBe(200)
    expect(await (await fetch(`http://127.0.0.1:${env.SANDBOX_PORT}/_sandbox/rooms`)).text()).toContain('morning-show')
  }

  const stopAndExpectClosedPorts = async (): Promise<void> => {
    program!.stop()
    for (const port of Object.values(env)) {
      await vi.waitFor(() => expect(fetch(`http://127.0.0.1:${port}`)).rejects.toThrow(), waitOptions)
    }
  }

  beforeAll(async () => {
    clone = await mkdtemp(join(tmpdir(), 'room-ledger-nest-'))
    const configFiles = (await readdir(root)).filter((name) => name.endsWith('.json'))
    for (const name of [...configFiles, 'apps', 'libs', 'docs', 'scripts']) {
      await cp(join(root, name), join(clone, name), { recursive: true })
    }
    await symlink(join(root, 'node_modules'), join(clone, 'node_modules'))
    env = { PORT: String(await findFreePort()), SANDBOX_PORT: String(await findFreePort()) }
  })
  afterEach(() => program?.kill())
  afterAll(() => rm(clone, { recursive: true, force: true }))

  it('builds the programs and their assets with nest build', async () => {
    await promisify(execFile)('npx', ['nest', 'build'], { cwd: clone })

    const expectedFiles = ['apps/service/src/main.js.map', 'libs/store/src/projections/owner-trail.js', 'libs/audit/verify.html']
    expect(expectedFiles.filter((name) => !existsSync(join(clone, 'dist', name)))).toEqual([])
  })

  it('starts the service and the sandbox with nest start, and serves a page that explains how to build the console', async () => {
    program = startExternalProgram('npx', ['nest', 'start'], { cwd: clone, env })
    await waitForStart(1)

    await expectServiceAndSandbox()
    const page = await fetch(`http://127.0.0.1:${env.PORT}/`, { headers: { Accept: 'text/html' } })
    expect(await page.text()).toContain('npm run build')
    await stopAndExpectClosedPorts()
  })

  it('restarts the service on the same ports when a file changes in watch mode, and opens a debug port only for the service', async () => {
    // The address follows the script's final --debug flag. Port 0 avoids a conflict with a developer's own debugger.
    program = startExternalProgram('npm', ['run', 'start:debug', '--', '127.0.0.1:0'], { cwd: clone, env })
    await waitForStart(1)
    expect(program.output().match(/Debugger listening/g)).toHaveLength(1)

    await appendFile(join(clone, 'apps/service/src/main.ts'), `process.stdout.write('The change is running.\\n')\n`)
    await waitForStart(2)

    await expect.poll(() => program!.output()).toContain('The change is running.')
    await expectServiceAndSandbox()
    await stopAndExpectClosedPorts()
  })
})
