import { randomBytes } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import request from 'supertest'
import { createSandbox, type Sandbox, type SandboxOptions } from '../../apps/sandbox/src/index.js'
import { startService, type RunningService } from '../../apps/service/src/startup/start.js'
import { signCallback } from '#live-engine/wire'
import { metricsRegistry } from '../../libs/platform/src/observability/instruments.js'
import { createValidatingClient } from './openapi-validation.js'
import { allScopes, keyEntry } from './keys-file.js'
import { adminAccount, sdkAppId, secretKey, settingsFor, token } from './settings-for.js'
import { engineUnderTest, openTestStore, type TestStore } from './test-store.js'

export { eventually } from './eventually.js'
export { adminAccount, sdkAppId, secretKey, token } from './settings-for.js'

type Method = 'get' | 'post' | 'put' | 'patch' | 'delete'

export interface World {
  readonly folder: string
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
  /** Restarts the service on the same store and files. `change` runs while the service is stopped. */
  restart(env?: Record<string, string>, change?: () => unknown): Promise<void>
  close(): Promise<void>
}

export interface CallbackOptions {
  readonly command?: string
  readonly query?: Readonly<Record<string, string>>
  readonly path?: string
}

/** Starts the real service with a test store and the vendor sandbox. */
export const createWorld = async (
  more: Record<string, string> = {},
  sandboxOptions: SandboxOptions = {},
  engine = engineUnderTest,
): Promise<World> => {
  // Test files share a process, and therefore its metrics.
  metricsRegistry.resetMetrics()
  const folder = await mkdtemp(join(tmpdir(), 'room-ledger-'))
  const secret = randomBytes(12).toString('hex')
  const weak = randomBytes(12).toString('hex')
  const keys = [{ ...keyEntry(secret, allScopes, 'all'), mayActFor: true }, keyEntry(weak, ['rooms:read'], 'reader')]
  await writeFile(join(folder, 'keys.json'), JSON.stringify(keys))
  const startedAt = new Date().toISOString()
  const store = await openTestStore(folder, engine)
  const sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount], createIntervalMs: 0, ...sandboxOptions })
  await sandbox.listen(0)
  let service: RunningService

  const start = async (again: Record<string, string> = {}): Promise<void> => {
    service = await startService({ ...settingsFor(folder, sandbox.url), LOG_LEVEL: 'fatal', ...store.env, ...more, ...again })
    const path = more['LIVE_CALLBACK_PATH_SECRET'] ? `/${more['LIVE_CALLBACK_PATH_SECRET']}` : ''
    sandbox.setCallback(`${service.url}/callbacks/live${path}`, token)
  }
  await start()

  return {
    folder,
    sandbox,
    store,
    startedAt,
    secret,
    get url() {
      return service.url
    },
    api: (method, path) => createValidatingClient(service.url)[method](path).set('Authorization', `Bearer ${secret}`),
    reader: (method, path) => createValidatingClient(service.url)[method](path).set('Authorization', `Bearer ${weak}`),
    get anonymous() {
      return createValidatingClient(service.url)
    },
    callback: (body, { command, query = {}, path = '/callbacks/live' } = {}) => {
      const requestTime = String(Math.floor(Date.now() / 1000))
      const named = command ?? (typeof body === 'object' && 'CallbackCommand' in body ? String(body.CallbackCommand) : '')
      const search = new URLSearchParams({
        SdkAppid: String(sdkAppId),
        CallbackCommand: named,
        contenttype: 'json',
        ClientIP: '127.0.0.1',
        OptPlatform: 'Android',
        RequestTime: requestTime,
        Sign: signCallback(token, requestTime),
        ...query,
      })
      const text = typeof body === 'string' ? body : JSON.stringify(body)
      return createValidatingClient(service.url).post(`${path}?${search}`).set('Content-Type', 'application/json').send(text)
    },
    restart: async (again, change) => {
      await service.stop()
      await change?.()
      await start(again)
    },
    close: async () => {
      await service.stop()
      await sandbox.close()
      await store.close()
      await rm(folder, { recursive: true, force: true })
    },
  }
}
