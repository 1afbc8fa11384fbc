import { fork } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { fileURLToPath } from 'node:url'
import { join } from 'node:path'
import { createDirectoryDurably, writeFileDurably } from '#files'
import {
  getLocalUrl,
  assertFreePort,
  createSettingsReader,
  isVariableSet,
  SettingsError,
  type Environment,
  type Settings,
} from '#platform/settings'
import { updateKeyEntries } from '../keys/keys-file.js'
import { withSandboxDefaults } from '../common/settings.js'

const sandboxEntry = fileURLToPath(new URL('../../../sandbox/src/main.js', import.meta.url))

/**
 * Validates the settings and the files that they refer to.
 * @throws SettingsError
 */
export type SettingsValidator = (env: Environment, createdLater: readonly string[]) => Promise<Settings>

/**
 * Starts the vendor sandbox and returns settings that point to it. The user's own settings are preserved.
 * @throws SettingsError before anything is started or written
 */
export const enterSandboxMode = async (env: Environment, check: SettingsValidator) => {
  const hasKeysFile = isVariableSet(env, 'API_KEYS_FILE')
  const settings = withSandboxDefaults(env)
  const { dataDir, host, port, inheritedSockets } = await check(settings, hasKeysFile ? [] : ['API_KEYS_FILE'])
  if (inheritedSockets.length === 0) {
    await assertFreePort('PORT', host, port)
  }
  const { string, path, problems } = createSettingsReader(env)
  const sandboxPort = Number(string('SANDBOX_PORT') ?? (port === 3000 ? 3001 : 0))
  const stateFile = path('SANDBOX_STATE_FILE') ?? join(dataDir, 'sandbox.json')
  if (problems.length > 0) {
    throw new SettingsError(problems)
  }
  if (!Number.isInteger(sandboxPort) || sandboxPort < 0 || sandboxPort > 65535) {
    throw new SettingsError([{ variable: 'SANDBOX_PORT', message: 'must be a port number from 0 to 65535' }])
  }
  await assertFreePort('SANDBOX_PORT', '127.0.0.1', sandboxPort)
  const buildCallbackUrl = (servicePort: number): string => `${getLocalUrl(host, servicePort)}/callbacks/live`
  const key = hasKeysFile ? undefined : await createTrialKey(dataDir)
  const child = fork(sandboxEntry, {
    // Drop `--inspect`, because the service already uses the debugger port.
    execArgv: process.execArgv.filter((option) => !option.startsWith('--inspect')),
    // Standard output is reserved for the service's JSON log lines. Standard error is piped rather than inherited. If the child inherited
    // it, writes to standard error would become blocking in this process too.
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    env: {
      ...env,
      // The sandbox's control routes are unauthenticated, so it listens only on loopback, even if the service is exposed to the network.
      SANDBOX_HOST: '127.0.0.1',
      SANDBOX_PORT: String(sandboxPort),
      SANDBOX_SDK_APP_ID: settings.LIVE_SDK_APP_ID,
      SANDBOX_ADMIN_ACCOUNTS: settings.LIVE_ADMIN_ACCOUNT,
      SANDBOX_SECRET_KEY: settings.LIVE_SECRET_KEY,
      SANDBOX_CALLBACK_TOKEN: settings.LIVE_CALLBACK_TOKEN,
      SANDBOX_CALLBACK_URL: buildCallbackUrl(port),
      SANDBOX_STATE_FILE: stateFile,
    },
  })
  const childErrors = child.stderr as Socket
  childErrors.pipe(process.stderr)
  const exited = once(child, 'close').then(() => {
    throw new Error('The sandbox exited before it was ready.')
  })
  const ready = Promise.race([once(child, 'message'), exited]).then(([message]) => {
    // The sandbox exits with this process and must not keep it alive.
    child.unref()
    child.channel?.unref()
    childErrors.unref()
    return (message as { readonly url: string }).url
  })
  // With port 0, wait for the sandbox to pick a port itself. A port chosen here could be taken before the sandbox listens on it.
  const url = sandboxPort === 0 ? await ready : `http://127.0.0.1:${sandboxPort}`
  return {
    url,
    /** The settings for the service. */
    env: { ...settings, LIVE_BASE_URL: url, ...(key && { API_KEYS_FILE: key.file }) },
    /** The API key's secret. Undefined if the user provides API_KEYS_FILE, because that file contains only hashes. */
    apiKey: key?.secret,
    /** Resolves when the sandbox is listening, and rejects if it exits first. */
    ready,
    /** Points the sandbox's callbacks at the service. With `PORT=0`, the service's port is known only after it has started. */
    setServiceUrl: async (serviceUrl: string): Promise<void> => {
      if (port !== 0) {
        return
      }
      const callbackUrl = buildCallbackUrl(Number(new URL(serviceUrl).port))
      await new Promise<void>((resolve, reject) => child.send({ callbackUrl }, (error) => (error ? reject(error) : resolve())))
    },
  }
}

const scopes = ['rooms:read', 'rooms:command', 'events:read', 'audit:read', 'admin']

export const createDemoKeyEntry = (id: string, secret: string) => ({
  id,
  sha256: createHash('sha256').update(secret).digest('hex'),
  scopes,
  mayActFor: true,
})

/**
 * Creates an API key for sandbox mode on the first start and reuses it afterward. The secret is stored in the data directory and is
 * readable only by the current user. The API keys file contains only a hash of the secret, and keeps any keys that the user added.
 */
export const createTrialKey = async (dataDir: string): Promise<{ file: string; secret: string }> => {
  createDirectoryDurably(dataDir)
  const secretFile = join(dataDir, 'sandbox-api-key')
  let secret = (await readFile(secretFile, 'utf8').catch(() => '')).trim()
  if (secret === '') {
    secret = `try-${randomBytes(18).toString('base64url')}`
    writeFileDurably(secretFile, `${secret}\n`, 'w')
  }
  const file = join(dataDir, 'sandbox-api-keys.json')
  await updateKeyEntries(file, (entries) => {
    // A directory from 0.3.0 or earlier keeps its key's ID, because webhooks and idempotency keys belong to that ID.
    const id = entries[0]?.id === 'try' ? 'try' : 'demo-key'
    return [createDemoKeyEntry(id, secret), ...entries.filter((entry) => entry.id !== id)]
  })
  return { file, secret }
}
