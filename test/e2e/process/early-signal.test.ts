import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { programBuildDirectory } from '../../support/programs/program.js'

/** Runs a program in its own process group, after a script that signals it at an exact point. */
const runWithScript = async (script: string, entry: string, ...args: string[]): Promise<object> => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-early-signal-'))
  const preload = `--import=data:text/javascript,${encodeURIComponent(script)}`
  const child = spawn(
    process.execPath,
    ['--disable-warning=ExperimentalWarning', preload, join(programBuildDirectory, 'dist', entry), ...args],
    {
      cwd: directory,
      env: { PORT: '0', SANDBOX_PORT: '0' },
      stdio: ['ignore', 'ignore', 'pipe'],
      detached: true,
    },
  )
  onTestFinished(() => {
    child.kill('SIGKILL')
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
  })
  let stderr = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text))
  const [code, signal] = await once(child, 'close')
  return { code, signal, stderr }
}

const cleanExit = { code: 0, signal: null, stderr: '' }

describe.each(['SIGTERM', 'SIGINT'])('%s, sent right after startup', (signal) => {
  it('stops the sandbox with exit code 0', async () => {
    const signalWhenReady = `console.log = () => process.kill(process.pid, '${signal}')`

    expect(await runWithScript(signalWhenReady, 'apps/sandbox/src/main.js')).toEqual(cleanExit)
  })

  it.each([
    ['the process', 'process.pid'],
    ['the process group', '-process.pid'],
  ])('makes the serve command exit with code 0 when it is sent to %s while demo rooms are being created', async (_, target) => {
    const signalOnFirstRequest = `
      const { fetch } = globalThis
      globalThis.fetch = (...args) => {
        globalThis.fetch = fetch
        process.kill(${target}, '${signal}')
        return fetch(...args)
      }`

    expect(await runWithScript(signalOnFirstRequest, 'apps/cli/src/main.js', 'serve')).toEqual(cleanExit)
  })

  it('makes the serve command exit with code 0 while the sandbox is still starting', async () => {
    const signalOnFork = `
      import { subscribe } from 'node:diagnostics_channel'
      subscribe('child_process', () => process.kill(process.pid, '${signal}'))`

    expect(await runWithScript(signalOnFork, 'apps/cli/src/main.js', 'serve')).toEqual(cleanExit)
  })
})
