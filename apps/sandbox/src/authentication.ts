import { restCommands, verifyUserSig, type UserSigVerdict } from '#live-engine/wire'
import { VendorApiError } from './vendor-api-error.js'
import type { SandboxContext } from './rooms/context.js'

const signatureRefusals: Readonly<Record<Exclude<UserSigVerdict, 'ok'>, readonly [code: number, info: string]>> = {
  expired: [70001, 'usersig has expired'],
  malformed: [70003, 'usersig is illegal'],
  'bad-signature': [70009, 'usersig was made with another key'],
  'identifier-mismatch': [70013, 'identifier is not the one in the usersig'],
  'sdkappid-mismatch': [70014, 'sdkappid is not the one in the usersig'],
}

/**
 * Checks the query envelope and the UserSig, in this order: form of the query, application, signature, whether the caller is an
 * App admin.
 * @param query names as they came: they are case-sensitive (tc 1071/76832)
 * @returns the caller's identifier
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
    throw new VendorApiError(...signatureRefusals[verdict])
  }
  if (!settings.adminAccounts.includes(identifier)) {
    throw new VendorApiError(60010, 'identifier is not an App admin')
  }
  return identifier
}

/** `get_room_list` has a figure of its own (trtc 63405). */
const LIST_PER_SECOND = 10

/** @returns a function that counts a call, and refuses it if its API has had too many within the last second */
export function createRateLimitCheck({ settings: { rateLimit }, now }: SandboxContext) {
  const calls = new Map<string, number[]>()
  return (command: string): void => {
    const limit = command === restCommands.getRoomList ? Math.min(LIST_PER_SECOND, rateLimit) : rateLimit
    const recent = (calls.get(command) ?? []).filter((at) => at > now() - 1000)
    if (recent.length >= limit) {
      throw new VendorApiError(60007, 'API is called too frequently')
    }
    calls.set(command, [...recent, now()])
  }
}
