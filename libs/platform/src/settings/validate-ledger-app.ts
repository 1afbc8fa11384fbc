import type { Settings } from './load-settings.js'
import type { SettingProblem } from './settings-error.js'

/**
 * A ledger belongs to the vendor and the application that it was begun with: any other knows none of its rooms, and the walk for
 * drift would write down that they are all gone.
 * @returns the wrong setting; undefined when the ledger is that of the settings
 */
export const validateLedgerApp = (
  { sdkAppId, isSandbox }: { readonly sdkAppId: number; readonly isSandbox: boolean | undefined },
  { live, sandbox }: Pick<Settings, 'live' | 'sandbox'>,
): SettingProblem | undefined => {
  const isOther = sdkAppId !== live.sdkAppId
  if (sandbox && (isSandbox === false || (isSandbox === undefined && isOther))) {
    return {
      variable: 'LIVE_BASE_URL',
      message: `names no real vendor, but the ledger at EVENT_STORE_URL records real rooms (application ${sdkAppId}): name the vendor, or another ledger`,
    }
  }
  if (!sandbox && isSandbox === true) {
    return {
      variable: 'EVENT_STORE_URL',
      message: 'names a ledger that was begun with a sandbox, whose rooms are not real: begin another one for the vendor (DATA_DIR too)',
    }
  }
  if (!isOther) {
    return undefined
  }
  return {
    variable: 'LIVE_SDK_APP_ID',
    message: `is ${live.sdkAppId}, but the ledger at EVENT_STORE_URL records rooms of the application ${sdkAppId}: set that, or name another ledger`,
  }
}
