import { erasureLimits } from '#ledger'
import { UserError } from '../common/run-command.js'
import { readIdList, type ListOptions } from './read-id-list.js'

const { accountBytes: maxAccountBytes } = erasureLimits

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

const accountHeader = /^((member[\s_-]*)?accounts?|(用户|主播)?[账帐][号户]|(account|user|用户|[账帐][号户])[\s_-]*ids?):?$/i
/** Matches the name of a column for the data subject, who need not be the holder of the account in another column. */
const subjectHeader = /subject|主[体體]/i
/** Matches the name of a column that describes a request. */
const detailHeader =
  /^(#|no\.?|nr\.?|row|(ticket|case|request)([\s_-]*(id|no\.?|number))?|(requested|received|created)([\s_-]*(at|on))?)$|(\b|_)(date|time)$|^(notes?|comments?|reason|status)$|(日期|时间|序号|工单|备注|原因|状态)$/i

/** The vaguer the candidate's name is, the fewer other columns are ruled out. */
const couldAlsoHoldIds = (other: string, candidate: string): boolean => {
  if (accountHeader.test(candidate)) {
    return accountHeader.test(other) || (subjectHeader.test(other) && !detailHeader.test(other))
  }
  const mayBeRowNumber = /^ids?:?$/i.test(candidate)
  return mayBeRowNumber || !detailHeader.test(other)
}

const accountKind = {
  noun: 'account',
  header: accountHeader,
  shortHeaders: [/^((user|owner|host|主播)(s|[\s_-]*(ids?|account))?|user[\s_-]*names?|uid|用户):?$/i, /^ids?:?$/i],
  isStrict: true,
  couldAlsoHoldIds,
  validate: validateAccountId,
}

/**
 * Reads the distinct accounts from a list, a table, or JSON.
 * @throws UserError
 */
export const readAccounts = async (file: string, { column, encoding }: ListOptions = {}): Promise<readonly AccountFileEntry[]> => {
  const entries = await readIdList(file, { ...accountKind, outcome: 'erased', column }, encoding)
  return entries.map(({ line, id }) => ({ line, account: id }))
}

/** Like `readAccounts`, for the accounts that an import must erase. The file can be empty. */
export const readErasedAccounts = async (
  file: string | undefined,
  { column, encoding }: ListOptions,
): Promise<readonly string[] | undefined> => {
  if (encoding !== undefined && file === undefined) {
    throw new UserError('--encoding applies to the list in --erased. The file of callbacks must be UTF-8 or UTF-16.')
  }
  if (column !== undefined && (file === undefined || column.trim() === '')) {
    throw new UserError('--column must name a column of the table in --erased.')
  }
  const kind = { ...accountKind, outcome: 'imported', column, mayBeEmpty: true }
  return file === undefined ? undefined : (await readIdList(file, kind, encoding)).map(({ id }) => id)
}
