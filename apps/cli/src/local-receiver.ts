import { createCallbackReceiver, type CallbackReceiver } from '#ledger'
import { createCallbackReader } from '#live-engine'
import type { Settings } from '#platform/settings'
import { isPlausibleTime } from '#room'
import type { openLocalLedger } from './stores.js'

export type LocalLedger = Awaited<ReturnType<typeof openLocalLedger>>

/** Creates the callback pipeline for a command. The service schedules the reconciliation checks when it reads the new events. */
export const createLocalReceiver = ({ live }: Settings, localLedger: LocalLedger): CallbackReceiver => {
  const read = createCallbackReader({ ...live, keep: live.callbackKeep, isPlausible: isPlausibleTime })
  return createCallbackReceiver({ ...localLedger, read, sdkAppId: live.sdkAppId, recordOnAir: live.recordOnAir })
}
