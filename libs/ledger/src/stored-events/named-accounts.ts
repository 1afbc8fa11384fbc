import { isAccountValue } from '#formats'
import type { RecordedEvent } from '#store'
import { listEventFields } from './event-fields.js'
import { readCallbackValues } from './stored-callback.js'

/** Returns the account of the vendor's bot that streams on behalf of an account. */
export const toBotAccount = (account: string): string => `live_obs_${account}`

export const isAccountOrItsBot = (value: unknown, account: string): boolean => value === account || value === toBotAccount(account)

/** Lists the values of an event's account fields, including those in its stored callback. */
export const listNamedAccounts = (event: RecordedEvent): readonly string[] => {
  if (event.foreign !== undefined) {
    return []
  }
  const fields = listEventFields(event).filter(({ kind }) => kind === 'account')
  const bodyValues = readCallbackValues(event).filter(isAccountValue)
  return [...fields.map(({ value }) => value), ...bodyValues.map(({ text }) => text)]
}
