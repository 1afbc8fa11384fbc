import type { VendorAnswer } from '#room'
import { classifyErrorCode, vendorErrorCodes, type VendorErrorCategory } from './wire/error-codes.js'

/** The problem types for vendor errors, without the `/problems/` prefix. */
export type VendorProblemType =
  | 'vendor-refused-parameters'
  | 'room-id-taken'
  | 'room-not-at-vendor'
  | 'vendor-not-permitted'
  /** Any other documented rejection: the room's state at the vendor does not allow the call. */
  | 'vendor-refused'
  | 'vendor-throttled'
  | 'vendor-configuration'
  /** The vendor does not document the code, so its meaning is unknown. */
  | 'vendor-refused-unknown'
  /** The vendor itself does not know whether the call took effect. */
  | 'vendor-unclear'

/** The API domain of each region (see https://trtc.io/document/63398). */
const domains =
  'console.tim.qq.com (mainland China), adminapisgp.im.qcloud.com (Singapore), adminapiusa.im.qcloud.com (United States), adminapiidn.im.qcloud.com (Jakarta)'
const wrongKeyRemedy = 'LIVE_SECRET_KEY is not the key of this application: copy it from the vendor console'
const wrongAppIdRemedy = 'LIVE_SDK_APP_ID does not match the application: copy it from the vendor console'
const notAdminRemedy = 'LIVE_ADMIN_ACCOUNT must be an App admin: grant it that role in the vendor console'
const billingRemedy = 'check the plan and payment status of the application in the vendor console'
const disabledAppRemedy = 'the application is disabled: enable it in the vendor console, or contact vendor support'
const wrongProductRemedy = 'the application belongs to another product: enable Live for it in the vendor console, or check LIVE_SDK_APP_ID'

/**
 * Details for individual error codes (see https://trtc.io/document/60027, https://trtc.io/document/63398, https://trtc.io/document/34348).
 * `type` overrides the default problem type for the code's category. `remedy` explains how to fix an error that blocks all calls.
 */
const codeDetails: Readonly<Record<number, { readonly type?: VendorProblemType; readonly remedy?: string }>> = {
  60002: { type: 'vendor-configuration', remedy: 'LIVE_BASE_URL must be only the domain, without a path' },
  60003: { type: 'vendor-configuration', remedy: 'requests are modified on their way to the vendor: check your proxies' },
  60004: { remedy: `${notAdminRemedy}; and ${wrongKeyRemedy}` },
  60005: { remedy: `${notAdminRemedy}; and ${wrongKeyRemedy}` },
  60006: { remedy: wrongAppIdRemedy },
  60009: { type: 'vendor-configuration', remedy: 'LIVE_BASE_URL must be only the domain, without a path' },
  60010: { remedy: notAdminRemedy },
  60012: { remedy: wrongAppIdRemedy },
  60015: { type: 'vendor-refused-parameters' },
  60016: { remedy: disabledAppRemedy },
  60017: { remedy: disabledAppRemedy },
  60020: { remedy: billingRemedy },
  60021: { remedy: 'the vendor does not allow this IP address: add it to the allowed source addresses in the vendor console' },
  60025: { remedy: 'LIVE_SDK_APP_ID, LIVE_ADMIN_ACCOUNT, or LIVE_SECRET_KEY does not match the vendor console' },
  60026: { remedy: `LIVE_BASE_URL belongs to another region. Use one of ${domains}` },
  60027: { remedy: wrongProductRemedy },
  60028: { remedy: `the daily quota of the trial is used up: wait a day, or ${billingRemedy}` },
  70001: { remedy: 'a new signature was rejected as expired: correct the clock of this machine' },
  70003: { remedy: wrongKeyRemedy },
  70009: { remedy: wrongKeyRemedy },
  70013: { remedy: 'LIVE_ADMIN_ACCOUNT does not match the account in the signature: check whether a proxy modifies requests' },
  70014: { remedy: wrongAppIdRemedy },
  70016: {
    remedy: `the application has no key in this region: check LIVE_SDK_APP_ID and LIVE_BASE_URL. The regional domains are ${domains}`,
  },
  70020: {
    remedy: `the application does not exist in this region: check LIVE_SDK_APP_ID and LIVE_BASE_URL. The regional domains are ${domains}`,
  },
  70050: { remedy: `too many invalid signatures: wait a minute. If the error persists, ${wrongKeyRemedy}` },
  70051: { remedy: 'LIVE_ADMIN_ACCOUNT is blocked by the vendor: use another App admin' },
  70107: { type: 'vendor-refused-parameters' },
  70402: { type: 'vendor-refused-parameters' },
  100002: { type: 'vendor-refused-parameters' },
  100003: { type: 'room-id-taken' },
  100004: { type: 'room-not-at-vendor' },
  100006: { type: 'vendor-not-permitted' },
  100007: { remedy: billingRemedy },
  100009: { type: 'vendor-refused-parameters' },
  100010: { type: 'room-id-taken' },
  100011: { type: 'room-id-taken' },
  100013: { remedy: `a limit of your plan was reached: ${billingRemedy}` },
  100015: { type: 'vendor-refused-parameters' },
  // A name or other text contains prohibited words (see https://trtc.io/document/63401).
  100026: { type: 'vendor-refused-parameters' },
}

const problemTypeByClass: Readonly<Record<VendorErrorCategory, VendorProblemType>> = {
  ok: 'vendor-unclear',
  retry: 'vendor-unclear',
  throttled: 'vendor-throttled',
  resign: 'vendor-configuration',
  ambiguous: 'vendor-configuration',
  configuration: 'vendor-configuration',
  refused: 'vendor-refused',
  unlisted: 'vendor-refused-unknown',
}

/** Maps a vendor error code to the problem type of our response. `retryAfter` is in seconds. */
export const getProblemTypeForVendorCode = (code: number): { readonly type: VendorProblemType; readonly retryAfter?: number } => {
  const type = codeDetails[code]?.type ?? problemTypeByClass[classifyErrorCode(code)]
  return type === 'vendor-throttled' ? { type, retryAfter: code === vendorErrorCodes.userSigRefusedTooOften ? 60 : 1 } : { type }
}

/** Returns instructions for fixing a vendor error, or undefined if no change to our configuration would help. */
export const getRemedyForVendorCode = (code: number): string | undefined => codeDetails[code]?.remedy

/** Returns true if the vendor reports that the room does not exist. */
export const isRoomNotFound = ({ errorCode }: VendorAnswer): boolean => errorCode === vendorErrorCodes.roomAbsent

/** Returns true if creating a room failed because the calling account already owns a room with that ID. */
export const isRoomIdTakenByCaller = ({ errorCode }: VendorAnswer): boolean => errorCode === vendorErrorCodes.roomIdTakenByOperator
