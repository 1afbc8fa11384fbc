import type { Settings } from './load-settings.js'
import type { SettingProblem } from './settings-error.js'

/**
 * Checks that the settings point to the vendor and application that the ledger was created for. A different application would not have
 * the ledger's rooms, so the drift scan would mark all of them as destroyed.
 * @returns the setting that does not match, or undefined if the settings match the ledger.
 */
export const findVendorAppMismatch = (
  { sdkAppId, isSandbox }: { readonly sdkAppId: number; readonly isSandbox: boolean | undefined },
  { live, sandbox }: Pick<Settings, 'live' | 'sandbox'>,
): SettingProblem | undefined => {
  const isDifferentApp = sdkAppId !== live.sdkAppId
  const hasRealRooms = isSandbox === false || (isSandbox === undefined && isDifferentApp)
  if (sandbox && hasRealRooms) {
    return {
      variable: 'LIVE_BASE_URL',
      message: `does not point to the real vendor, but the ledger at EVENT_STORE_URL records real rooms (application ${sdkAppId}). Configure the vendor, or use a different ledger`,
    }
  }
  if (!sandbox && isSandbox === true) {
    return {
      variable: 'EVENT_STORE_URL',
      message:
        'points to a ledger that was created with a sandbox, so its rooms are not real. Use a new ledger and a new DATA_DIR for the real vendor',
    }
  }
  if (isDifferentApp) {
    return {
      variable: 'LIVE_SDK_APP_ID',
      message: `is ${live.sdkAppId}, but the ledger at EVENT_STORE_URL belongs to application ${sdkAppId}. Use that ID, or use a different ledger`,
    }
  }
  return undefined
}
