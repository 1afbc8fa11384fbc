import { randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createSandbox, type Sandbox } from '../../../apps/sandbox/src/index.js'
import { buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { adminAccount, sdkAppId, secretKey, token } from '../../support/service/world.js'
import { createRelay, type Relay } from './relay.js'
import { closedAddress } from '../../support/faults/unreachable.js'

/** The environment for the service instances in a chaos test: a vendor sandbox, recording proxies in both directions, and an API key. */
export interface ChaosEnvironment {
  readonly directory: string
  /** The prefix of this run's room IDs. The store may still contain rooms from earlier runs. */
  readonly runId: string
  readonly secret: string
  readonly sandbox: Sandbox
  /** The proxy for calls from the service to the vendor. */
  readonly vendorCalls: Relay
  /** The proxy for callbacks from the vendor to the service. */
  readonly callbacks: Relay
  /** The URLs that receive requests and callbacks, round-robin. Remove an instance when it stops, as a load balancer would. */
  readonly instances: string[]
  nextInstanceUrl(): string
  /** Returns the settings for one instance, which gets its own data directory. */
  env(name: string, eventStoreUrl: string, overrides?: Readonly<Record<string, string>>): Record<string, string>
  close(): Promise<void>
}

/** @param options.retry the number of times that the sandbox retries an unacknowledged callback. The real vendor never retries. */
export const createChaosEnvironment = async ({ retry = 0 }: { readonly retry?: number } = {}): Promise<ChaosEnvironment> => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-chaos-'))
  const { secret } = await writeKey(directory)
  const instances: string[] = []
  let requestCount = 0
  const nextInstanceUrl = (): string => instances[(requestCount += 1) % instances.length] ?? `http://${closedAddress}`
  const sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount], createIntervalMs: 0, rateLimit: 10_000 })
  await sandbox.listen(0)
  const vendorCalls = await createRelay(() => sandbox.url)
  const callbacks = await createRelay(nextInstanceUrl)
  sandbox.setCallback(`${callbacks.url}/callbacks/live`, token)
  await fetch(`${sandbox.url}/_sandbox/faults`, { method: 'PUT', body: JSON.stringify({ callbacks: { retry } }) })
  return {
    directory,
    runId: `chaos-${randomBytes(4).toString('hex')}`,
    secret,
    sandbox,
    vendorCalls,
    callbacks,
    instances,
    nextInstanceUrl,
    env: (name, eventStoreUrl, overrides) => ({
      ...buildTestSettings(directory, vendorCalls.url),
      DATA_DIR: join(directory, name),
      EVENT_STORE_URL: eventStoreUrl,
      // Use short timeouts, so that the operations of a killed instance are resolved quickly.
      LIVE_TIMEOUT_MS: '1000',
      CONFIRMATION_TIMEOUT_MS: '2000',
      ...overrides,
    }),
    close: async () => {
      await sandbox.close()
      await Promise.all([vendorCalls.close(), callbacks.close()])
      await rm(directory, { recursive: true, force: true })
    },
  }
}
