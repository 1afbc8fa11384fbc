import type { SandboxRoom } from './room.js'

/** Returns true if the room's ID or one of its account fields is exactly this account or its streaming bot. */
export function referencesAccount(room: SandboxRoom, account: string): boolean {
  const occupants = [...room.members, ...room.seats].map((occupant) => occupant.account)
  return [room.roomId, room.owner, room.destroyed?.operator, ...room.admins, ...room.bots, ...occupants].some(
    (name) => name === account || name === `live_obs_${account}`,
  )
}

/**
 * Returns true if the account ID appears as a whole word in the room's ID, attributes, or metadata. The percent-encoded account ID also
 * matches. A match is a whole word if there is no ASCII letter or digit directly before or after it.
 */
export function mentionsAccount(room: SandboxRoom, account: string): boolean {
  const spellings = [account, encodeURIComponent(account)].map(RegExp.escape)
  const wholeWord = new RegExp(`(?<![A-Za-z0-9])(?:${spellings.join('|')})(?![A-Za-z0-9])`)
  const values = [room.roomId, ...Object.values(room.info), ...room.metadata.flatMap(({ Key, Value }) => [Key, Value])]
  return values.some((value) => typeof value === 'string' && wholeWord.test(value))
}
