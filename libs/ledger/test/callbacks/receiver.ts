import type { EventStore } from '#store'
import { createCallbackReader } from '#live-engine'
import { isPlausibleTime } from '#room'
import { createCallbackReceiver, createRoomLedger } from '../../src/index.js'

export const today = '2026-03-27T08:00:00.000Z'

/**
 * Creates a callback receiver with a fixed clock.
 * @param keep lists the callback commands to store unchanged, like `LIVE_CALLBACK_KEEP`
 * @param days the retention period, like `RETENTION_DAYS`
 */
export const createTestReceiver = (
  store: EventStore,
  { keep = [], days = 0, eventIndex }: { readonly keep?: readonly string[]; readonly days?: number; readonly eventIndex?: object } = {},
) => {
  const now = () => today
  const ledger = createRoomLedger(store, { sdkAppId: 1, now })
  const read = createCallbackReader({ sdkAppId: 1, adminAccount: 'admin', keep, isPlausible: isPlausibleTime })
  return {
    ledger,
    read,
    ...createCallbackReceiver({ ledger, store, now, sdkAppId: 1, read, eventIndex, retention: { days, scope: 'rooms' } }),
  }
}
