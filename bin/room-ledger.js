#!/usr/bin/env node
// Starts the CLI on a supported Node version. This file is plain JavaScript because an older Node must be able to run it.
import { execFileSync, spawn } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import process from 'node:process'
import { fileURLToPath } from 'node:url'

const main = new URL('../dist/apps/cli/src/main.js', import.meta.url)
const minimumVersion = 24
const isSupported = (version) => parseInt(version, 10) >= minimumVersion

const exitWithError = (message) => {
  process.stderr.write(`${message}\n`)
  process.exit(78)
}

/** Returns the npm package with the Node binary for this platform. It has no install script, so it works where scripts are disabled. */
const nodePackageName = () => {
  const { devDependencies } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'))
  const platform = process.platform === 'win32' ? 'win' : process.platform
  const kind = platform === 'darwin' && process.arch === 'arm64' ? 'node-bin' : 'node'
  return `${kind}-${platform}-${process.arch}@${devDependencies.node}`
}

/** Runs a supported Node through npm, which caches the download, and returns the path of its binary. */
const locateNodeWithNpm = (...npmFlags) => {
  const options = [...npmFlags, '--loglevel=silent', `--package=${nodePackageName()}`]
  const print = ['node', '--print', 'process.version.slice(1) + process.execPath']
  try {
    const output = execFileSync('npm', ['exec', ...options, '--', ...print], {
      encoding: 'utf8',
      shell: process.platform === 'win32',
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    const [, version, path] = /^([\d.]+)(.+)$/m.exec(output)
    return isSupported(version) ? path : undefined
  } catch {
    return undefined
  }
}

const findNode = () => {
  const found = locateNodeWithNpm('--offline', '--yes=false')
  if (found) {
    return found
  }
  const requirement = `Room Ledger needs Node ${minimumVersion} or later, and this is ${process.version}`
  process.stderr.write(`${requirement}. Getting one from npm, once…\n`)
  return (
    locateNodeWithNpm('--prefer-offline', '--yes') ||
    exitWithError(`${requirement}. npm could not get one: install it from https://nodejs.org`)
  )
}

if (!existsSync(main)) {
  exitWithError('Room Ledger is not built: its "prepare" script did not run. In its directory, run: npm run build')
}

if (isSupported(process.versions.node)) {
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
