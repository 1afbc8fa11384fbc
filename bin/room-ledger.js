#!/usr/bin/env node
// Starts the program on a Node that can run it. Plain JavaScript, since an older Node reads this file.
import { execFileSync, spawn } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import process from 'node:process'
import { fileURLToPath } from 'node:url'

const main = new URL('../dist/apps/cli/src/main.js', import.meta.url)
const needed = 24
const isFit = (version) => parseInt(version, 10) >= needed

const refuse = (why) => {
  process.stderr.write(`${why}\n`)
  process.exit(78)
}

/** npm's package of a Node for this machine. It has no install script, so it works where those are not allowed. */
const runtime = () => {
  const { devDependencies } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'))
  const platform = process.platform === 'win32' ? 'win' : process.platform
  const kind = platform === 'darwin' && process.arch === 'arm64' ? 'node-bin' : 'node'
  return `${kind}-${platform}-${process.arch}@${devDependencies.node}`
}

/** Has npm run a fitting Node, which it keeps in its cache, and say where it is. */
const askNpm = (...how) => {
  const options = [...how, '--loglevel=silent', `--package=${runtime()}`]
  const print = ['node', '--print', 'process.version.slice(1) + process.execPath']
  try {
    const said = execFileSync('npm', ['exec', ...options, '--', ...print], {
      encoding: 'utf8',
      shell: process.platform === 'win32',
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    const [, version, path] = /^([\d.]+)(.+)$/m.exec(said)
    return isFit(version) ? path : undefined
  } catch {
    return undefined
  }
}

const findNode = () => {
  const found = askNpm('--offline', '--yes=false')
  if (found) {
    return found
  }
  const needs = `Room Ledger needs Node ${needed} or later, and this is ${process.version}`
  process.stderr.write(`${needs}. Getting one from npm, once…\n`)
  return askNpm('--prefer-offline', '--yes') || refuse(`${needs}. npm could not get one: install it from https://nodejs.org`)
}

if (!existsSync(main)) {
  refuse('Room Ledger is not built: its "prepare" script did not run. In its folder, run: npm run build')
}

if (isFit(process.versions.node)) {
  await import(main.href)
} else {
  // A process with an IPC channel cannot restart itself with the service's flags, so they are passed here.
  const { findMissingFlags } = await import(new URL('node-flags.js', main).href)
  const flags = process.argv[2] === 'serve' ? findMissingFlags() : []
  const child = spawn(findNode(), [...flags, fileURLToPath(main), ...process.argv.slice(2)], {
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
  })
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) {
    process.on(signal, () => child.kill(signal))
  }
  child.on('exit', (code, signal) => {
    if (signal) {
      process.removeAllListeners(signal).kill(process.pid, signal)
    } else {
      process.exit(code)
    }
  })
}
