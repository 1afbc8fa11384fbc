import { readIdList } from './lists/read-id-list.js'

/** The maximum length of an account ID in bytes. `POST /v1/erasures` has the same limit. */
const maxAccountBytes = 1024

export interface AccountFileEntry {
  /** The number of the line, or of the item in a JSON file, starting at 1. */
  readonly line: number
  readonly account: string
}

/** Returns what is wrong with an account ID, or undefined if it is valid. */
export const validateAccountId = (account: string): string | undefined => {
  if (account === '') {
    return 'is empty'
  }
  if (/\p{Cc}/u.test(account)) {
    return 'contains a tab or another control character'
  }
  if (account.includes('\uFFFD')) {
    return 'is not valid UTF-8 or UTF-16'
  }
  return Buffer.byteLength(account) > maxAccountBytes ? `is longer than ${maxAccountBytes} bytes` : undefined
}

/**
 * Reads the distinct accounts from a list, a table, or JSON.
 * @throws UserError
 */
export const readAccounts = async (file: string): Promise<readonly AccountFileEntry[]> => {
  const entries = await readIdList(file, {
    noun: 'account',
    outcome: 'erased',
    header: /^((member[\s_-]*)?accounts?|(用户|主播)?[账帐][号户]|(account|user|用户|[账帐][号户])[\s_-]*ids?):?$/i,
    shortHeaders: [/^((user|owner|host|主播)(s|[\s_-]*(ids?|account))?|user[\s_-]*names?|uid|用户):?$/i, /^ids?:?$/i],
    isStrict: true,
    validate: validateAccountId,
  })
  return entries.map(({ line, id }) => ({ line, account: id }))
}
