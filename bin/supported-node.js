// Finds a supported Node version. This file is plain JavaScript because an older Node must be able to run it.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import process from 'node:process'

const minimumVersion = 24
const isSupported = (version) => parseInt(version, 10) >= minimumVersion

/** Prints a problem with the installation, and exits with EX_CONFIG from sysexits.h. */
export const exitWithError = (message) => {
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
  // The expression has no spaces, because on Windows the arguments pass through a shell.
  const print = ['node', '--print', 'process.versions.node+process.execPath']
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

/** Returns the path of a supported Node binary, which is the current one if possible. Exits if there is none. */
export const findSupportedNode = () => {
  if (isSupported(process.versions.node)) {
    return process.execPath
  }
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
