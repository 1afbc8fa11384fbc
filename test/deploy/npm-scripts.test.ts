import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import packageJson from '../../package.json' with { type: 'json' }
import { root } from './support/compose-model.js'

const { PATH, HOME } = process.env

const createDirectory = (): string => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-scripts-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

it.each(Object.entries(packageJson.scripts))('the %s script uses only syntax that works in both sh and cmd.exe', (_name, script) => {
  for (const command of script.split(' && ')) {
    expect(command).toMatch(/^(exec )?(nest|node|npm|oxfmt|oxlint|vite|vitest)( [\w./=:-]+| "[^"$%`]+")*$/)
  }
})

describe('npm start', () => {
  /** Runs `npm start` in its own process group, as a terminal does. */
  const startWithNpm = () => {
    const dataDir = createDirectory()
    const env = { PATH, HOME, PORT: '0', DATA_DIR: dataDir }
    const npm = spawn('npm', ['start', '--ignore-scripts'], { cwd: root, env, detached: true })
    let output = ''
    let isClosed = false
    npm.stdout.on('data', (chunk) => (output += chunk))
    // Every descendant inherits the pipes, so they close only when no process is left.
    const closed = once(npm, 'close').then(() => (isClosed = true))
    npm.stderr.resume()
    onTestFinished(async () => {
      if (!isClosed) {
        process.kill(-npm.pid!, 'SIGKILL')
      }
      await closed
    })
    return { pid: npm.pid!, dataDir, output: () => output, isClosed: () => isClosed, exitCode: () => npm.exitCode }
  }

  it.each([
    ['SIGTERM to npm', 'SIGTERM', 1],
    ['SIGINT to npm', 'SIGINT', 1],
    ['Ctrl-C', 'SIGINT', -1],
  ])('closes the ledger, exits with code 0, and leaves no process running after %s', async (_name, signal, sign) => {
    const npm = startWithNpm()
    const writeAheadLog = join(npm.dataDir, 'room-ledger.db-wal')
    await expect.poll(npm.output).toContain('Room Ledger is ready')
    expect(existsSync(writeAheadLog)).toBe(true)

    process.kill(sign * npm.pid, signal)

    await expect.poll(npm.isClosed).toBe(true)
    expect(existsSync(writeAheadLog)).toBe(false)
    expect(npm.exitCode()).toBe(0)
  })
})

describe('an install without development dependencies', () => {
  const createCheckout = (...extraFiles: string[]) => {
    const checkout = createDirectory()
    for (const name of ['package.json', '.npmrc', 'bin', 'scripts']) {
      cpSync(join(root, name), join(checkout, name), { recursive: true })
    }
    for (const name of ['node_modules/@nestjs/core/index.js', ...extraFiles]) {
      mkdirSync(dirname(join(checkout, name)), { recursive: true })
      writeFileSync(join(checkout, name), `console.log('started')`)
    }
    return (script: string) => spawnSync('npm', ['run', '--silent', script], { cwd: checkout, env: { PATH, HOME }, encoding: 'utf8' })
  }

  it('succeeds, but npm start then explains how to install the missing dependencies', () => {
    const runScript = createCheckout()

    expect(runScript('prepare')).toMatchObject({ status: 0, stderr: '' })
    expect(runScript('start')).toMatchObject({
      status: 78,
      stderr: 'Room Ledger needs its development dependencies to build itself, so run "npm ci --include=dev" first.\n',
    })
  })

  it('can start an existing build', () => {
    expect(createCheckout('dist/apps/cli/src/main.js')('start')).toMatchObject({ status: 0, stdout: 'started\n' })
  })
})

it('Git checks out files unchanged with core.autocrlf=true, the default setting on Windows', () => {
  const repository = createDirectory()
  const git = (...args: string[]) => execFileSync('git', ['-c', 'core.autocrlf=true', ...args], { cwd: repository, encoding: 'utf8' })
  const files = { 'main.ts': 'a\nb\n', run: 'a\n', 'test/fixtures/windows.csv': 'a\r\nb\n', 'picture.png': 'a\r\n' }
  cpSync(join(root, '.gitattributes'), join(repository, '.gitattributes'))
  mkdirSync(join(repository, 'test/fixtures'), { recursive: true })
  for (const [name, content] of Object.entries(files)) {
    writeFileSync(join(repository, name), content)
  }

  git('init', '--quiet')
  git('add', '.')
  git('checkout-index', '--all', '--prefix=checkout/')

  for (const [name, content] of Object.entries(files)) {
    expect([name, readFileSync(join(repository, 'checkout', name), 'utf8')]).toEqual([name, content])
  }
})
