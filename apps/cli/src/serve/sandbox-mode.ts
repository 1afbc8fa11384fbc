import { fork } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { fileURLToPath } from 'node:url'
import { join } from 'node:path'
import { getLocalUrl, assertFreePort, SettingsError, type Environment } from '#platform/settings'
import { withSandboxDefaults } from '../settings.js'

const sandboxEntry = fileURLToPath(new URL('../../../sandbox/src/main.js', import.meta.url))

/** Checks settings and the files that they name. @throws SettingsError */
export type CheckSettings = (env: Environment, madeLater: readonly string[]) => Promise<unknown>

/**
 * Starts the stand-in of the vendor and returns the settings that point at it. The user's own settings stay.
 * @throws SettingsError before anything is started or written.
 */
export const enterSandboxMode = async (env: Environment, check: CheckSettings) => {
  const dataDir = env['DATA_DIR'] || 'data'
  const host = env['HOST'] || '127.0.0.1'
  const settings = withSandboxDefaults(env)
  await check(settings, env['API_KEYS_FILE'] ? [] : ['API_KEYS_FILE'])
  const port = Number(env['PORT'] || 3000)
  await assertFreePort('PORT', host, port)
  const sandboxPort = Number(env['SANDBOX_PORT'] || (port === 3000 ? 3001 : 0))
  if (!Number.isInteger(sandboxPort) || sandboxPort < 0 || sandboxPort > 65535) {
    throw new SettingsError([{ variable: 'SANDBOX_PORT', message: 'must be a port, from 0 to 65535' }])
  }
  await assertFreePort('SANDBOX_PORT', '127.0.0.1', sandboxPort)
  const callbackUrlAt = (bound: number): string => `${getLocalUrl(host, bound)}/callbacks/live`
  const key = env['API_KEYS_FILE'] ? undefined : await createTrialKey(dataDir)
  const child = fork(sandboxEntry, {
    // The debugger's port belongs to the service.
    execArgv: process.execArgv.filter((option) => !option.startsWith('--inspect')),
    // Standard output is the service's: its lines are JSON.
    // Standard error is piped, because inheriting a descriptor would make it blocking for this process too.
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    env: {
      ...env,
      // The stand-in asks for no credential: only this machine reaches it, wherever the service can be reached from.
      SANDBOX_HOST: '127.0.0.1',
      SANDBOX_PORT: String(sandboxPort),
      SANDBOX_SDK_APP_ID: settings.LIVE_SDK_APP_ID,
      SANDBOX_ADMIN_ACCOUNTS: settings.LIVE_ADMIN_ACCOUNT,
      SANDBOX_SECRET_KEY: settings.LIVE_SECRET_KEY,
      SANDBOX_CALLBACK_TOKEN: settings.LIVE_CALLBACK_TOKEN,
      SANDBOX_CALLBACK_URL: callbackUrlAt(port),
      SANDBOX_STATE_FILE: env['SANDBOX_STATE_FILE'] || join(dataDir, 'sandbox.json'),
    },
  })
  const childErrors = child.stderr as Socket
  childErrors.pipe(process.stderr)
  const ended = once(child, 'close').then(() => {
    throw new Error('The sandbox ended before it was ready.')
  })
  const ready = Promise.race([once(child, 'message'), ended]).then(([message]) => {
    // The stand-in ends when this process does; it must not keep it alive.
    child.unref()
    child.channel?.unref()
    childErrors.unref()
    return (message as { readonly url: string }).url
  })
  // Each program chooses its own free port by listening: one that is chosen for it may be taken before it listens.
  const url = sandboxPort === 0 ? await ready : `http://127.0.0.1:${sandboxPort}`
  return {
    url,
    /** The settings for the service. */
    env: { ...settings, LIVE_BASE_URL: url, ...(key && { API_KEYS_FILE: key.file }) },
    /** Undefined when the user brings an API_KEYS_FILE: its secrets are not ours to know. */
    apiKey: key?.secret,
    /** Resolves when it answers; rejects when it ends before. */
    ready,
    /** Sends callbacks to the port at which the service listens: with `PORT=0` it is not known before. */
    callBack: async (serviceUrl: string): Promise<void> => {
      if (port !== 0) {
        return
      }
      const callbackUrl = callbackUrlAt(Number(new URL(serviceUrl).port))
      await new Promise<void>((resolve, reject) => child.send({ callbackUrl }, (error) => (error ? reject(error) : resolve())))
    },
  }
}

const scopes = ['rooms:read', 'rooms:command', 'events:read', 'audit:read', 'admin']

/**
 * An API key for trying the service out: made on the first start, the same ever after.
 * The secret lies beside the data, readable by its owner alone; only its hash goes into the keys file.
 */
const createTrialKey = async (dataDir: string): Promise<{ file: string; secret: string }> => {
  await mkdir(dataDir, { recursive: true })
  const secretFile = join(dataDir, 'sandbox-api-key')
  const secret = await readFile(secretFile, 'utf8').then(
    (text) => text.trim(),
    async () => {
      const made = `try-${randomBytes(18).toString('base64url')}`
      await writeFile(secretFile, `${made}\n`, { mode: 0o600 })
      return made
    },
  )
  const file = join(dataDir, 'sandbox-api-keys.json')
  const keys = [{ id: 'try', sha256: createHash('sha256').update(secret).digest('hex'), scopes, mayActFor: true }]
  await writeFile(file, `${JSON.stringify(keys, null, 2)}\n`, { mode: 0o600 })
  return { file, secret }
}
