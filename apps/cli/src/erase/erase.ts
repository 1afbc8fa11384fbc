import { listManualErasureSteps, webhookStreamNames } from '#feed/deliveries'
import { createConsumerStore, createFeed } from '#feed'
import {
  containsAccount,
  withRemainingSteps,
  isRefusal,
  type AccountErasureService,
  type ErasurePreview,
  type ErasureRequest,
  type MentionPolicy,
  type RecordedErasure,
} from '#ledger'
import { pauseIfEventsLost } from '#ledger/open'
import { describeReplacedLedgers } from '#ledger/restore'
import { removeReadModelFile } from '#index/projectors'
import type { EventStore } from '#store'
import { isLogBehindSink } from '../common/behind-sink.js'
import { describeLocalInboxRemainder, drainLocalInbox } from '../common/local-inbox.js'
import { openLocalRewrites, type LocalRewrites } from '../common/local-rewrites.js'
import { validateAccountId, readAccounts, type AccountFileEntry } from '../lists/read-accounts.js'
import { print, printError, UserError } from '../common/run-command.js'
import { loadServeSettings } from '../common/settings.js'
import { openLocalLedger, checkStoreExists } from '../common/stores.js'
import { eraseList, eraseOne } from './erase-with-progress.js'

interface EraseOptions {
  readonly reason: string
  readonly file?: string
  readonly column?: string
  readonly mentions?: MentionPolicy
  readonly dryRun?: boolean
}

type EraseResult = ErasurePreview | RecordedErasure | { readonly error: string }

const reasonProblem = '--reason must not contain the account name, because the reason is stored permanently.'

/**
 * Runs `room-ledger erase`, which does the same as `POST /v1/erasures` while the service is stopped.
 * @returns the exit code, which is 1 if an account in the file could not be erased
 * @throws UserError, also if an erasure did not finish
 */
export const eraseAccounts = async (account: string | undefined, options: EraseOptions): Promise<number> => {
  const accounts = await listAccounts(account, options)
  const settings = loadServeSettings()
  const storeProblem = checkStoreExists(settings.eventStore)
  if (storeProblem) {
    throw new UserError(storeProblem)
  }
  const { store, now, ledger, maskedEvents } = await openLocalLedger(
    settings,
    'To erase the account through the running service, call POST /v1/erasures.',
  )
  try {
    const feed = createFeed({ store })
    // It is safe to delete the read-model databases, because the service rebuilds them when it starts.
    const removeDerivedFiles = async (): Promise<void> =>
      ['directory', 'audit'].forEach((name) => removeReadModelFile(settings.dataDir, name))
    using rewrites = openLocalRewrites(settings, { store, now }, removeDerivedFiles)
    const { erasures, retention } = rewrites
    if (!options.dryRun) {
      await pauseIfEventsLost({ store, maskedEvents }, settings.dataDir)
      if (await isLogBehindSink(store, settings)) {
        throw new UserError(
          'Nothing was erased, because the ledger lacks events that the checkpoint sink covers, so legal holds may have been lost. See "A disk snapshot was restored" in docs/how-to/recover-from-a-disaster.md.',
        )
      }
      // A waiting callback may start a new broadcast in a room that an interrupted job has yet to move.
      await drainLocalInbox(settings, { store, now, ledger }, () => erasures.resume())
    }
    const consumers = (streams?: typeof webhookStreamNames) =>
      createConsumerStore({ store, locate: feed.locate, now, ...(streams && { streams }) })
    const remaining = () =>
      listManualErasureSteps({
        consumers: consumers(),
        webhooks: consumers(webhookStreamNames),
        expiredBefore: retention.expiredBefore(),
        mentionsAccount: (text) => accounts.some((listed) => containsAccount(text, listed.account)),
        keepsOriginals: settings.eventStore.kind === 'eventstoredb',
      })
    await retention.refresh()
    const results = await eraseEach(store, erasures, accounts, options)
    const steps = [
      ...(await remaining()),
      ...(await describeReplacedLedgers(store, settings.dataDir)),
      ...describeLocalInboxRemainder(settings.dataDir),
    ]
    const outputs = results.map((result) => ('error' in result ? result : withRemainingSteps(result, steps)))
    const exitCode = options.file === undefined ? printResult(outputs[0]!) : printResults(outputs, accounts)
    if (!options.dryRun) {
      await assertFinished(rewrites)
    }
    return exitCode
  } finally {
    await store.close()
  }
}

/** Checks earlier erasures too, because the command may be a repeat of one that failed. */
const assertFinished = async ({ erasures, getCompactionError }: LocalRewrites): Promise<void> => {
  const error = getCompactionError()
  if (error && (await erasures.list()).some(({ status }) => status === 'running')) {
    throw new UserError(
      `The erasure did not finish, so the account may still be on disk: ${error.message}\nFix the cause, and then run the command again or start the service.`,
    )
  }
}

const listAccounts = async (
  account: string | undefined,
  { file, column, reason, dryRun }: EraseOptions,
): Promise<readonly AccountFileEntry[]> => {
  if ((account === undefined) === (file === undefined)) {
    throw new UserError('Specify either an account or --file.')
  }
  if (column !== undefined && (file === undefined || column.trim() === '')) {
    throw new UserError('--column must name a column of the table in --file.')
  }
  const problem = account === undefined ? undefined : validateAccountId(account)
  if (problem !== undefined) {
    throw new UserError(`The account ${problem}.`)
  }
  const accounts = account === undefined ? await readAccounts(file!, column) : [{ line: 1, account }]
  // The reason is stored with every erasure, so it must not mention any of the accounts. Check this before erasing anything.
  if (!dryRun && accounts.some((listed) => containsAccount(reason, listed.account))) {
    throw new UserError(reasonProblem)
  }
  return accounts
}

/** Returns one result per account. An account that cannot be erased does not stop the others. */
const eraseEach = async (
  store: EventStore,
  erasures: AccountErasureService,
  accounts: readonly AccountFileEntry[],
  { file, reason, mentions, dryRun = false }: EraseOptions,
): Promise<readonly EraseResult[]> => {
  const requests = accounts.map(({ account }): ErasureRequest => ({
    account,
    reason,
    mentions,
    by: { kind: 'apiKey', id: 'room-ledger erase' },
  }))
  const results = file === undefined ? [await eraseOne(erasures, requests[0]!, dryRun)] : await eraseList(store, erasures, requests, dryRun)
  // Wait for compaction even if every request was rejected. A rejected request may still have resumed an erasure that was interrupted
  // earlier.
  await erasures.waitForCompaction()
  const currentById = new Map((await erasures.list()).map((erasure) => [erasure.erasureId, erasure]))
  return results.map((result) => {
    if (isRefusal(result)) {
      return { error: explainRejection(result) }
    }
    return 'erasureId' in result ? currentById.get(result.erasureId)! : result
  })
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

interface Rejection {
  readonly refused: string
  readonly roomIds?: readonly string[]
  readonly holdIds?: readonly string[]
}

const explainRejection = ({ refused, roomIds, holdIds }: Rejection): string => {
  if (holdIds) {
    const rooms = roomIds?.length ? ` The rooms are: ${roomIds.join(', ')}.` : ''
    return `The erasure would change events that are under a legal hold: ${holdIds.join(', ')}.${rooms} Run the command again after the release.`
  }
  if (roomIds) {
    return `The account is in use in these rooms: ${roomIds.join(', ')}. Transfer the rooms to another account or destroy them first, or remove the account from their seats and admins.`
  }
  if (refused === 'decisions-unconfirmed') {
    return 'Erasures are paused, because legal holds may have been lost. Start the service, place any missing holds, and call POST /v1/retention/resume.'
  }
  if (refused === 'account-is-placeholder') {
    return 'The account is the placeholder of one that has been erased.'
  }
  return refused === 'admin-account'
    ? 'The account is LIVE_ADMIN_ACCOUNT, which the ledger uses to send every command to the vendor. It cannot be erased.'
    : reasonProblem
}
