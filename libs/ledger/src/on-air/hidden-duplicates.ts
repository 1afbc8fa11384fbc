import type { PresenceCallback, SeatsCallback } from '#live-engine'
import type { HiddenEventLookup } from '../admission/hidden-events.js'
import { derivePresenceEventId, withAccounts } from './on-air-streams.js'

type OnAirCallback = SeatsCallback | PresenceCallback

export const getOnAirEventId = (callback: OnAirCallback): string =>
  callback.type === 'SeatsChanged' ? callback.id : derivePresenceEventId(callback)
const getAccountEventId = (callback: PresenceCallback, account: string): string => derivePresenceEventId(withAccounts(callback, [account]))

/** Returns the IDs that the events of a member callback have if each account is recorded separately. */
export const listAccountEventIds = (callback: OnAirCallback): readonly string[] =>
  callback.type === 'PresenceChanged' ? callback.data.accounts.map((account) => getAccountEventId(callback, account)) : []

/**
 * Finds duplicates by event ID, which also works for events that can no longer be read from their stream.
 *
 * A member callback is stored as one event for the accounts that were already participants, and one event for each account that became a
 * participant later. The single accounts are therefore looked up first, and then the remaining accounts together.
 * @returns For each callback, the part that has not been recorded, or undefined if all of it has been.
 */
export const removeRecordedReports = async (
  { findRecorded }: HiddenEventLookup,
  callbacks: readonly OnAirCallback[],
): Promise<readonly (OnAirCallback | undefined)[]> => {
  const accountEventIds = callbacks.flatMap(listAccountEventIds)
  const recordedAccountIds = accountEventIds.length > 0 ? await findRecorded(accountEventIds) : new Set()
  const remainders = callbacks.map((callback) => {
    if (callback.type === 'SeatsChanged') {
      return callback
    }
    const newAccounts = callback.data.accounts.filter((account) => !recordedAccountIds.has(getAccountEventId(callback, account)))
    return withAccounts(callback, newAccounts)
  })
  const recordedIds = await findRecorded(remainders.map(getOnAirEventId))
  return remainders.map((callback) => (recordedIds.has(getOnAirEventId(callback)) ? undefined : callback))
}
