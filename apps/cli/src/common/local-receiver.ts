import { createCallbackReceiver, type CallbackReceiver } from '#ledger'
import { createCallbackReader } from '#live-engine'
import type { Settings } from '#platform/settings'
import { isPlausibleTime } from '#room'
import type { openLocalLedger } from './stores.js'

export type LocalLedger = Pick<Awaited<ReturnType<typeof openLocalLedger>>, 'store' | 'now' | 'ledger'>

/** Creates the callback pipeline for a command. The service schedules the reconciliation checks when it reads the new events. */
export const createLocalReceiver = (
  { live, retentionDays, retentionScope, isRetentionScopeSet }: Settings,
  localLedger: LocalLedger,
): CallbackReceiver => {
  const read = createCallbackReader({ ...live, keep: live.callbackKeep, isPlausible: isPlausibleTime })
  const retention = { days: retentionDays, scope: retentionScope, usesDefaultScope: !isRetentionScopeSet }
  return createCallbackReceiver({ ...localLedger, read, retention, sdkAppId: live.sdkAppId, recordOnAir: live.recordOnAir })
}
