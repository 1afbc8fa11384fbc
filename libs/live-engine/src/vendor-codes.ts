import type { VendorAnswer } from '#room'
import { classifyErrorCode, vendorErrorCodes, type VendorErrorClass } from './wire/error-codes.js'

/** Problem types (contract §2) of what the vendor says to a call, without their `/problems/`. */
export type VendorProblemType =
  | 'vendor-refused-parameters'
  | 'room-id-taken'
  | 'room-not-at-vendor'
  | 'vendor-not-permitted'
  /** A refusal that none of the others names: the room's state at the vendor does not allow it. */
  | 'vendor-refused'
  | 'vendor-throttled'
  | 'vendor-configuration'
  /** The code is in none of the vendor's tables: what it means for the caller is not known. */
  | 'vendor-refused-unknown'
  /** The code says that the vendor itself does not know what became of the call. */
  | 'vendor-unclear'

/** Domains by the application's region (trtc 63398). */
const domains =
  'console.tim.qq.com (mainland China), adminapisgp.im.qcloud.com (Singapore), adminapiusa.im.qcloud.com (United States), adminapiidn.im.qcloud.com (Jakarta)'
const key = 'LIVE_SECRET_KEY is not the key of that application: copy it from the console'
const appId = 'LIVE_SDK_APP_ID is not the id of that application: copy it from the console'
const admin = 'LIVE_ADMIN_ACCOUNT must be an App admin: make it one in the console'
const pay = 'see to package and payment of the application in the console'
const enable = 'the application is disabled: enable it in the console, or ask the vendor why'
const product = 'the application is one of another product: enable Live for it in the console, or see LIVE_SDK_APP_ID'

/**
 * The meaning of a code beyond its class (trtc 60027, trtc 63398, trtc 34348): `type` where it is not that of the class, and `remedy`, what
 * an operator must change, where the vendor answers no call of ours.
 */
const codes: Readonly<Record<number, { readonly type?: VendorProblemType; readonly remedy?: string }>> = {
  60002: { type: 'vendor-configuration', remedy: 'LIVE_BASE_URL must be the domain alone, without a path of its own' },
  60003: { type: 'vendor-configuration', remedy: 'something between here and the vendor changes requests: see to proxies' },
  60004: { remedy: `${admin}; and ${key}` },
  60005: { remedy: `${admin}; and ${key}` },
  60006: { remedy: appId },
  60009: { type: 'vendor-configuration', remedy: 'LIVE_BASE_URL must be the domain alone, without a path of its own' },
  60010: { remedy: admin },
  60012: { remedy: appId },
  60015: { type: 'vendor-refused-parameters' },
  60016: { remedy: enable },
  60017: { remedy: enable },
  60020: { remedy: pay },
  60021: { remedy: 'the vendor does not allow this address: add it to the list of source addresses in the console' },
  60025: { remedy: 'LIVE_SDK_APP_ID, LIVE_ADMIN_ACCOUNT or LIVE_SECRET_KEY is not as the console shows it' },
  60026: { remedy: `LIVE_BASE_URL is the domain of another region; there are ${domains}` },
  60027: { remedy: product },
  60028: { remedy: `the day's volume of the trial is used up: wait a day, or ${pay}` },
  70001: { remedy: 'the signature is too old although it was just made: set the clock of this machine' },
  70003: { remedy: key },
  70009: { remedy: key },
  70013: { remedy: 'LIVE_ADMIN_ACCOUNT is not the account that was signed: see to proxies that change requests' },
  70014: { remedy: appId },
  70016: { remedy: `there is no key for that application in this region: see LIVE_SDK_APP_ID, and LIVE_BASE_URL: there are ${domains}` },
  70020: { remedy: `there is no such application in this region: see LIVE_SDK_APP_ID, and LIVE_BASE_URL: there are ${domains}` },
  70050: { remedy: `too many bad signatures: wait a minute. If it lasts, ${key}` },
  70051: { remedy: 'LIVE_ADMIN_ACCOUNT is on a blocklist of the vendor: use another App admin' },
  70107: { type: 'vendor-refused-parameters' },
  70402: { type: 'vendor-refused-parameters' },
  100002: { type: 'vendor-refused-parameters' },
  100003: { type: 'room-id-taken' },
  100004: { type: 'room-not-at-vendor' },
  100006: { type: 'vendor-not-permitted' },
  100007: { remedy: pay },
  100009: { type: 'vendor-refused-parameters' },
  100010: { type: 'room-id-taken' },
  100011: { type: 'room-id-taken' },
  100013: { remedy: `a limit of the package is reached: ${pay}` },
  100015: { type: 'vendor-refused-parameters' },
  // Forbidden words in a name or another text (trtc 63401).
  100026: { type: 'vendor-refused-parameters' },
}

const typeOfClass: Readonly<Record<VendorErrorClass, VendorProblemType>> = {
  ok: 'vendor-unclear',
  retry: 'vendor-unclear',
  throttled: 'vendor-throttled',
  resign: 'vendor-configuration',
  ambiguous: 'vendor-configuration',
  configuration: 'vendor-configuration',
  refused: 'vendor-refused',
  unlisted: 'vendor-refused-unknown',
}

/** How a call that the vendor refused with this code is answered; `retryAfter` in seconds. */
export const problemForVendorCode = (code: number): { readonly type: VendorProblemType; readonly retryAfter?: number } => {
  const type = codes[code]?.type ?? typeOfClass[classifyErrorCode(code)]
  return type === 'vendor-throttled' ? { type, retryAfter: code === vendorErrorCodes.userSigRefusedTooOften ? 60 : 1 } : { type }
}

/** @returns undefined for a code after which nothing is to be changed here */
export const remedyForVendorCode = (code: number): string | undefined => codes[code]?.remedy

/** True if the vendor answers that it has no such room. */
export const isRoomNotFound = ({ errorCode }: VendorAnswer): boolean => errorCode === vendorErrorCodes.roomAbsent

/** True if the vendor answers a create with: this room exists and is yours. It may be the very room that was asked for. */
export const isRoomAlreadyOwned = ({ errorCode }: VendorAnswer): boolean => errorCode === vendorErrorCodes.roomIdTakenByOperator
