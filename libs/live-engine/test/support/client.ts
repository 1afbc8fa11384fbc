import { createLiveEngine, type LiveEngine, type LiveEngineSettings } from '#live-engine'
import { onTestFinished } from 'vitest'
import { startVendor, type VendorBehavior, type VendorServer } from './vendor-server.js'

export const clientSettings = { sdkAppId: 1400000000, adminAccount: 'administrator', secretKey: 'key-that-must-not-show' } as const

/** A client of a vendor that behaves as told; both end with the test. */
export const startClient = async (
  behaviours: readonly VendorBehavior[],
  more: Partial<LiveEngineSettings> = {},
): Promise<{ live: LiveEngine; vendor: VendorServer }> => {
  const vendor = await startVendor(...behaviours)
  const live = createLiveEngine({ baseUrl: vendor.url, timeoutMs: 4000, ...clientSettings, ...more })
  onTestFinished(async () => {
    await vendor.close()
    await live.close()
  })
  return { live, vendor }
}
