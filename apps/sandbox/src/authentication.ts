import { restCommands, verifyUserSig, type UserSigVerdict } from '#live-engine/wire'
import { VendorApiError } from './vendor-api-error.js'
import type { SandboxContext } from './rooms/context.js'

const signatureErrors: Readonly<Record<Exclude<UserSigVerdict, 'ok'>, readonly [code: number, info: string]>> = {
  expired: [70001, 'usersig has expired'],
  malformed: [70003, 'usersig is illegal'],
  'bad-signature': [70009, 'usersig was made with another key'],
  'identifier-mismatch': [70013, 'identifier is not the one in the usersig'],
  'sdkappid-mismatch': [70014, 'sdkappid is not the one in the usersig'],
}

/**
 * Authenticates a REST call. It checks the query string format, the application ID, the UserSig, and the caller's App admin role, in that
 * order.
 * @param query The query parameters exactly as received. Their names are case-sensitive (see
 * https://www.tencentcloud.com/document/product/1071/76832).
 * @returns the caller's account ID
 */
export function authenticateRestCall({ settings, now }: SandboxContext, query: Readonly<Record<string, unknown>>): string {
  const { sdkappid, identifier, usersig, random, contenttype } = query
  if (sdkappid === undefined || sdkappid === '') {
    throw new VendorApiError(60012, 'sdkappid is missing')
  }
  if (sdkappid !== String(settings.sdkAppId)) {
    throw new VendorApiError(60006, 'sdkappid is invalid')
  }
  if (typeof identifier !== 'string' || identifier === '') {
    throw new VendorApiError(60004, 'identifier is missing')
  }
  if (typeof usersig !== 'string' || usersig === '') {
    throw new VendorApiError(60005, 'usersig is missing')
  }
  if (typeof random !== 'string' || !/^\d{1,10}$/.test(random) || Number(random) > 0xffffffff) {
    throw new VendorApiError(60002, 'random must be an unsigned 32-bit integer')
  }
  if (contenttype !== 'json') {
    throw new VendorApiError(60025, 'contenttype must be json')
  }
  const { secretKey, sdkAppId } = settings
  const verdict = verifyUserSig(usersig, { secretKey, sdkAppId, identifier, now: now() })
  if (verdict !== 'ok') {
    throw new VendorApiError(...signatureErrors[verdict])
  }
  if (!settings.adminAccounts.includes(identifier)) {
    throw new VendorApiError(60010, 'identifier is not an App admin')
  }
  return identifier
}

/** `get_room_list` has its own, lower rate limit (see https://trtc.io/document/63405). */
const LIST_CALLS_PER_SECOND = 10

/** Creates a function that counts calls to each API. The function throws if an API exceeds its per-second rate limit. */
export function createRateLimitCheck({ settings: { rateLimit }, faults, now: readVendorClock }: SandboxContext) {
  // A change of the offset must not lengthen the second.
  const now = (): number => readVendorClock() - faults.settings().clockOffsetMs
  const callTimes = new Map<string, number[]>()
  return (command: string): void => {
    const limit = command === restCommands.getRoomList ? Math.min(LIST_CALLS_PER_SECOND, rateLimit) : rateLimit
    const recentCalls = (callTimes.get(command) ?? []).filter((at) => at > now() - 1000)
    if (recentCalls.length >= limit) {
      throw new VendorApiError(60007, 'API is called too frequently')
    }
    callTimes.set(command, [...recentCalls, now()])
  }
}
