import { readFile } from 'node:fs/promises'
import { decodeText } from '#formats'
import { getErrorCode, UserError } from './run-command.js'

/** The maximum length of an account ID in bytes. `POST /v1/erasures` has the same limit. */
const maxAccountBytes = 1024

export interface AccountFileEntry {
  /** The line number, starting at 1. */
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
 * Reads a file that has one account per line. Blank lines, duplicates, and surrounding spaces are ignored. Lines are never split into
 * columns, because an account ID may contain any punctuation, and a fragment of one ID could match another account.
 * @throws UserError if the file cannot be read, is empty, or has an invalid line
 */
export const readAccounts = async (file: string): Promise<readonly AccountFileEntry[]> => {
  const bytes = await readFile(file).catch((error: unknown) => {
    throw new UserError(`${file} cannot be read (${getErrorCode(error)})`, { cause: error })
  })
  const linesByAccount = new Map<string, number>()
  for (const [index, text] of decodeText(bytes)
    .split(/\r\n|[\r\n]/)
    .entries()) {
    const account = text.trim()
    if (account === '' || linesByAccount.has(account)) {
      continue
    }
    const problem = validateAccountId(account)
    if (problem !== undefined) {
      throw new UserError(`Line ${index + 1} of ${file} ${problem}, so nothing was erased. The file must have one account per line.`)
    }
    linesByAccount.set(account, index + 1)
  }
  if (linesByAccount.size === 0) {
    throw new UserError(`${file} contains no accounts.`)
  }
  return [...linesByAccount].map(([account, line]) => ({ line, account }))
}
