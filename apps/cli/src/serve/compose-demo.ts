// The demo of docker-compose.yml, whose sandbox runs in another container.
import { accessSync, constants, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readSettings, type Environment } from '#platform/settings'
import { getErrorCode, printError } from '../common/run-command.js'
import { seedDemo } from './demo.js'
import { createDemoKeyEntry } from './sandbox-mode.js'

export interface ComposeDemo {
  /** The settings for the service. */
  readonly env: Environment
  /** Never rejects, because the service is useful without the demo rooms. */
  seed(serviceUrl: string): Promise<void>
}

/** Returns undefined unless the settings ask for the demo. */
export const prepareComposeDemo = (env: Environment): ComposeDemo | undefined => {
  const { demoApiKey, apiKeysFile, live } = readSettings(env).settings
  if (demoApiKey === undefined) {
    return undefined
  }
  // The container's health check fails while this file exists, so that `up --wait` returns with the rooms in place.
  const pendingFile = join(tmpdir(), 'room-ledger-demo-pending')
  writeFileSync(pendingFile, '')
  return {
    env: isReadDenied(apiKeysFile) ? { ...env, API_KEYS_FILE: writeDemoKeysFile(demoApiKey) } : env,
    seed: (serviceUrl) =>
      seedDemo(serviceUrl, live.baseUrl.replace(/\/+$/, ''), demoApiKey)
        .then(
          () => undefined,
          (error: Error) => printError(`Warning: the demo rooms could not be created: ${error.message}`),
        )
        .finally(() => rmSync(pendingFile, { force: true })),
  }
}

/** Compose mounts the demo's keys file with its mode, and a checkout with a strict umask hides it from the container's user. */
const isReadDenied = (file: string | undefined): boolean => {
  try {
    accessSync(file ?? '', constants.R_OK)
    return false
  } catch (error) {
    return getErrorCode(error) === 'EACCES'
  }
}

const writeDemoKeysFile = (secret: string): string => {
  const file = join(tmpdir(), 'room-ledger-demo-keys.json')
  writeFileSync(file, JSON.stringify([createDemoKeyEntry('try', secret)]))
  printError('Warning: API_KEYS_FILE cannot be read, so only the key in DEMO_API_KEY is accepted.')
  return file
}
