import { randomBytes } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import request from 'supertest'
import { maxCatchUpWaitMs } from '#ledger'
import { createSandbox, type Sandbox, type SandboxOptions } from '../../../apps/sandbox/src/index.js'
import { startService, type RunningService } from '../../../apps/service/src/startup/start.js'
import { metricsRegistry } from '../../../libs/platform/src/observability/instruments.js'
import { createValidatingClient } from '../checks/openapi-validation.js'
import { allScopes, buildKeyEntry } from './keys-file.js'
import { buildSignedQuery } from '../vendors/signed-query.js'
import { adminAccount, sdkAppId, secretKey, buildTestSettings, token } from './test-settings.js'
import { engineUnderTest, openTestStore, type TestStore } from './test-store.js'

export { eventually } from '../runner/eventually.js'
export { adminAccount, sdkAppId, secretKey, token } from './test-settings.js'

type Method = 'get' | 'post' | 'put' | 'patch' | 'delete'

export interface World {
  readonly directory: string
  readonly sandbox: Sandbox
  readonly store: TestStore
  /** An RFC 3339 timestamp. Older events belong to other tests that share the store. */
  readonly startedAt: string
  readonly url: string
  /** The secret of an API key with every scope, for passing to external programs. */
  readonly secret: string
  /** Starts a request with the API key that has every scope. */
  api(method: Method, path: string): request.Test
  /** Starts a request with an API key that can only read rooms. */
  reader(method: Method, path: string): request.Test
  /** A client that sends no credentials. */
  anonymous: ReturnType<typeof request>
  /** Sends a signed callback, as the vendor would. */
  callback(body: object | string, options?: CallbackOptions): request.Test
  /** Restarts the service on the same store and files. `whileStopped` runs while the service is stopped. */
  restart(env?: Record<string, string>, whileStopped?: () => unknown): Promise<void>
  close(): Promise<void>
}

export interface CallbackOptions {
  readonly command?: string
  readonly query?: Readonly<Record<string, string>>
  readonly path?: string
}

/** Tests list what they have just written. On a busy machine, the index can take longer than the service's default wait. */
const ownWritesWaitMs = maxCatchUpWaitMs
/** A slow start would forward the inbox before it knows what a replaced URL has already received. */
const forwardingDelayMs = 300_000

/** Starts the real service with a test store and the vendor sandbox. */
export const createWorld = async (
  settings: Record<string, string> = {},
  sandboxOptions: SandboxOptions = {},
  engine = engineUnderTest,
): Promise<World> => {
  // Test files share a process, and therefore its metrics.
  metricsRegistry.resetMetrics()
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-'))
  const secret = randomBytes(12).toString('hex')
  const readerSecret = randomBytes(12).toString('hex')
  const keys = [{ ...buildKeyEntry(secret, allScopes, 'all'), mayActFor: true }, buildKeyEntry(readerSecret, ['rooms:read'], 'reader')]
  await writeFile(join(directory, 'keys.json'), JSON.stringify(keys))
  const startedAt = new Date().toISOString()
  const store = await openTestStore(directory, engine)
  const sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount], createIntervalMs: 0, ...sandboxOptions })
  await sandbox.listen(0)
  let service: RunningService

  const start = async (overrides: Record<string, string> = {}): Promise<void> => {
    const env = {
      ...buildTestSettings(directory, sandbox.url),
      LOG_LEVEL: 'fatal',
      ...store.env,
      ...settings,
      ...overrides,
    }
    service = await startService(env, { ownWritesWaitMs, forwardingDelayMs })
    const path = settings['LIVE_CALLBACK_PATH_SECRET'] ? `/${settings['LIVE_CALLBACK_PATH_SECRET']}` : ''
    sandbox.setCallback(`${service.url}/callbacks/live${path}`, token)
  }
  await start()

  return {
    directory,
    sandbox,
    store,
    startedAt,
    secret,
    get url() {
      return service.url
    },
    api: (method, path) => createValidatingClient(service.url)[method](path).set('Authorization', `Bearer ${secret}`),
    reader: (method, path) => createValidatingClient(service.url)[method](path).set('Authorization', `Bearer ${readerSecret}`),
    get anonymous() {
      return createValidatingClient(service.url)
    },
    callback: (body, { command, query = {}, path = '/callbacks/live' } = {}) => {
      const callbackCommand = command ?? (typeof body === 'object' && 'CallbackCommand' in body ? String(body.CallbackCommand) : '')
      const search = buildSignedQuery({
        CallbackCommand: callbackCommand,
        contenttype: 'json',
        ClientIP: '127.0.0.1',
        OptPlatform: 'Android',
        ...query,
      })
      const text = typeof body === 'string' ? body : JSON.stringify(body)
      return createValidatingClient(service.url).post(`${path}?${search}`).set('Content-Type', 'application/json').send(text)
    },
    restart: async (overrides, whileStopped) => {
      await service.stop()
      await whileStopped?.()
      await start(overrides)
    },
    close: async () => {
      await service.stop()
      await sandbox.close()
      await store.close()
      await rm(directory, { recursive: true, force: true })
    },
  }
}
