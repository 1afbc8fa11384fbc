import { restCommands, verifyUserSig, type UserSigVerdict } from '#live-engine/wire'
import { refuse, type Refusal } from './outcome.js'
import type { SandboxSettings } from './settings.js'

/** The query of a vendor call, names as they came: they are case-sensitive (tc 1071/76832). */
export type CallQuery = Readonly<Record<string, unknown>>

const signatureRefusals: Readonly<Record<Exclude<UserSigVerdict, 'ok'>, Refusal>> = {
  expired: refuse(70001, 'usersig has expired'),
  malformed: refuse(70003, 'usersig is illegal'),
  'bad-signature': refuse(70009, 'usersig was made with another key'),
  'identifier-mismatch': refuse(70013, 'identifier is not the one in the usersig'),
  'sdkappid-mismatch': refuse(70014, 'sdkappid is not the one in the usersig'),
}

/**
 * Checks the query envelope and the UserSig, in this order: form of the query, application, signature, whether the caller is an
 * App admin.
 * @returns the caller's identifier
 */
export function authenticate(query: CallQuery, settings: SandboxSettings, now: () => number): { identifier: string } | Refusal {
  const { sdkappid, identifier, usersig, random, contenttype } = query
  if (sdkappid === undefined || sdkappid === '') return refuse(60012, 'sdkappid is missing')
  if (sdkappid !== String(settings.sdkAppId)) return refuse(60006, 'sdkappid is invalid')
  if (typeof identifier !== 'string' || identifier === '') return refuse(60004, 'identifier is missing')
  if (typeof usersig !== 'string' || usersig === '') return refuse(60005, 'usersig is missing')
  if (typeof random !== 'string' || !/^\d{1,10}$/.test(random) || Number(random) > 0xffffffff) {
    return refuse(60002, 'random must be an unsigned 32-bit integer')
  }
  if (contenttype !== 'json') return refuse(60025, 'contenttype must be json')
  const { secretKey, sdkAppId } = settings
  const verdict = verifyUserSig(usersig, { secretKey, sdkAppId, identifier, now: now() })
  if (verdict !== 'ok') return signatureRefusals[verdict]
  return settings.adminAccounts.includes(identifier) ? { identifier } : refuse(60010, 'identifier is not an App admin')
}

/** `get_room_list` has a figure of its own (trtc 63405). */
const LIST_PER_SECOND = 10

/**
 * Counts calls of each API within the last second.
 * @param perSecond calls of one API a second (vendor: 200)
 * @returns a function that counts a call, and answers false if it is one too many
 */
export function createRateLimit(now: () => number, perSecond: number) {
  const calls = new Map<string, number[]>()
  return (command: string): boolean => {
    const limit = command === restCommands.getRoomList ? Math.min(LIST_PER_SECOND, perSecond) : perSecond
    const recent = (calls.get(command) ?? []).filter((at) => at > now() - 1000)
    const admitted = recent.length < limit
    if (admitted) recent.push(now())
    calls.set(command, recent)
    return admitted
  }
}
