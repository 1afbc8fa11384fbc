import { doesReasonNameAnyAccount, erasureLimits, type MentionPolicy } from '#ledger'
import { assertValidReason } from '../common/reason-option.js'
import { print, printError, UserError } from '../common/run-command.js'
import { connectToService, type ServiceOptions } from '../common/service-client.js'
import { validateAccountId, readAccounts, type AccountFileEntry } from '../lists/read-accounts.js'
import { eraseLocally } from './erase-locally.js'
import { eraseRemotely } from './erase-remotely.js'
import type { Rejection } from './report.js'

interface EraseOptions extends ServiceOptions {
  readonly reason: string
  readonly file?: string
  readonly column?: string
  readonly encoding?: string
  readonly mentions?: MentionPolicy
  readonly dryRun?: boolean
}

const reasonProblem = '--reason must not contain the account name, because the reason is stored permanently.'

/**
 * Runs `room-ledger erase`, which does the same as `POST /v1/erasures`.
 * @returns the exit code, which is 1 if an account in the file could not be erased, or has no result
 * @throws UserError, also if an erasure did not finish
 */
export const eraseAccounts = async (account: string | undefined, options: EraseOptions): Promise<number> => {
  const accounts = await listAccounts(account, options)
  const { file, reason, mentions, dryRun: isDryRun = false } = options
  const request = { accounts: accounts.map((listed) => listed.account), reason, mentions, isDryRun }
  const service = await connectToService(options)
  const { results, unfinishedBecause, interruptedBecause } = await (service
    ? eraseRemotely(service, request)
    : eraseLocally(request, file !== undefined))
  const outputs = results.map((result) => ('refused' in result ? { error: explainRejection(result) } : result))
  const exitCode = file === undefined ? printResult(outputs[0]!) : printResults(outputs, accounts)
  if (interruptedBecause !== undefined) {
    printError(`The accounts from line ${accounts[results.length]!.line} on have no result. ${interruptedBecause}`)
  }
  if (unfinishedBecause !== undefined) {
    throw new UserError(`The erasure did not finish, so the account may still be on disk: ${unfinishedBecause}`)
  }
  return interruptedBecause === undefined ? exitCode : 1
}

const listAccounts = async (
  account: string | undefined,
  { file, column, encoding, reason, dryRun }: EraseOptions,
): Promise<readonly AccountFileEntry[]> => {
  if ((account === undefined) === (file === undefined)) {
    throw new UserError('Specify either an account or --file.')
  }
  if (column !== undefined && (file === undefined || column.trim() === '')) {
    throw new UserError('--column must name a column of the table in --file.')
  }
  assertValidReason(reason, erasureLimits.reasonBytes)
  const problem = account === undefined ? undefined : validateAccountId(account)
  if (problem !== undefined) {
    throw new UserError(`The account ${problem}.`)
  }
  const accounts = account === undefined ? await readAccounts(file!, { column, encoding }) : [{ line: 1, account }]
  if (!dryRun && doesReasonNameAnyAccount({ reason, accounts: accounts.map((listed) => listed.account) })) {
    throw new UserError(reasonProblem)
  }
  return accounts
}

type PrintedResult = { readonly events: number } | { readonly error: string }

const printResult = (result: PrintedResult): number => {
  if ('error' in result) {
    throw new UserError(result.error)
  }
  print(`${JSON.stringify(result, null, 2)}\n`)
  return 0
}

/** Prints the results. Accounts are identified by line number, so that saved output does not reveal who was erased. */
const printResults = (results: readonly PrintedResult[], accounts: readonly AccountFileEntry[]): number => {
  const rows = results.map((result, index) => ({ line: accounts[index]!.line, ...result }))
  print(`${JSON.stringify(rows, null, 2)}\n`)
  const failures = rows.filter((row) => 'error' in row)
  for (const { line, error } of failures) {
    printError(`The account on line ${line} was not erased. ${error}`)
  }
  const unmatchedLines = rows.filter((row) => 'events' in row && row.events === 0).map(({ line }) => line)
  if (unmatchedLines.length > 0) {
    printError(
      `Warning: ${unmatchedLines.length} of ${rows.length} entries matched nothing (line ${unmatchedLines.join(', ')}). Unless those accounts were erased before, check their spelling and letter case.`,
    )
  }
  return failures.length > 0 ? 1 : 0
}

const explainRejection = ({ refused, roomIds, holdIds }: Rejection): string => {
  if (holdIds) {
    const rooms = roomIds?.length ? ` The rooms are: ${roomIds.join(', ')}.` : ''
    return `The erasure would change events that are under a legal hold: ${holdIds.join(', ')}.${rooms} Run the command again after the release.`
  }
  if (roomIds) {
    return `The account is in use in these rooms: ${roomIds.join(', ')}. Transfer the rooms to another account or destroy them first, or remove the account from their seats, admins, and text. If a room has just ended without its destroy callback, wait five minutes.`
  }
  if (refused === 'decisions-unconfirmed') {
    return 'Erasures are paused, because legal holds may have been lost. In the running service, place any missing holds, and call POST /v1/retention/resume. See docs/how-to/restore-a-ledger.md#the-replaced-ledger-is-lost.'
  }
  if (refused === 'mentions-undecided') {
    return "Other people's data mentions the account, perhaps by chance. Review the mentions with --dry-run, and add --mentions replace or --mentions keep."
  }
  if (refused === 'account-is-placeholder') {
    return 'The account is the placeholder of one that has been erased.'
  }
  return refused === 'admin-account'
    ? 'The account is LIVE_ADMIN_ACCOUNT, which the ledger uses to send every command to the vendor. It cannot be erased.'
    : reasonProblem
}
