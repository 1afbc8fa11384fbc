import { createLiveEngine, type LiveEngineClient, type LiveEngineSettings } from '#live-engine'
import { onTestFinished } from 'vitest'
import { startVendor, type VendorBehavior, type VendorServer } from './vendor-server.js'

export const clientSettings = { sdkAppId: 1400000000, adminAccount: 'administrator', secretKey: 'key-that-must-not-show' } as const

/** Starts a fake vendor with the given behaviors and a client for it. Both are closed when the test ends. */
export const startClient = async (
  behaviors: readonly VendorBehavior[],
  overrides: Partial<LiveEngineSettings> = {},
): Promise<{ live: LiveEngineClient; vendor: VendorServer }> => {
  const vendor = await startVendor(...behaviors)
  const live = createLiveEngine({ baseUrl: vendor.url, timeoutMs: 50_000, ...clientSettings, ...overrides })
  onTestFinished(async () => {
    await vendor.close()
    await live.close()
  })
  return { live, vendor }
}
