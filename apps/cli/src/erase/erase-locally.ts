import { containsAccount, isRefusal, withRemainingSteps } from '#ledger'
import { listManualErasureSteps, webhookStreamNames } from '#feed/deliveries'
import { createConsumerStore, createFeed } from '#feed'
import { Continuity } from '#ledger/continuity'
import { describeReplacedLedgers } from '#ledger/restore'
import { removeReadModelFile } from '#index/projectors'
import { createLocalWitnesses } from '../common/local-continuity.js'
import { describeLocalInboxRemainder, drainLocalInbox } from '../common/local-inbox.js'
import { openLocalRewrites, type LocalRewrites } from '../common/local-rewrites.js'
import { loadServeSettings } from '../common/settings.js'
import { openLocalLedger, checkStoreExists } from '../common/stores.js'
import { UserError } from '../common/run-command.js'
import { eraseWithProgress } from './erase-with-progress.js'
import type { EraseReport, EraseRequest } from './report.js'

/**
 * Opens the ledger, and erases the accounts in this process. The service must be stopped.
 * @throws UserError
 */
export const eraseLocally = async (request: EraseRequest, isList: boolean): Promise<EraseReport> => {
  const settings = loadServeSettings()
  const storeProblem = checkStoreExists(settings.eventStore)
  if (storeProblem) {
    throw new UserError(storeProblem)
  }
  const { store, now, ledger } = await openLocalLedger(
    settings,
    'To erase through the running service, add --service URL and --key-file FILE.',
  )
  try {
    const feed = createFeed({ store })
    // It is safe to delete the read-model databases, because the service rebuilds them when it starts.
    const removeDerivedFiles = async (): Promise<void> =>
      ['directory', 'audit'].forEach((name) => removeReadModelFile(settings.dataDir, name))
    const witnesses = createLocalWitnesses(store, settings)
    const continuity = request.isDryRun
      ? Continuity.readOnly(store, Object.values(witnesses))
      : Continuity.pausing(store, Object.values(witnesses), now)
    using rewrites = openLocalRewrites(settings, { store, now, continuity }, removeDerivedFiles)
    const { erasures, retention } = rewrites
    if (!request.isDryRun) {
      // Finishing an interrupted job deletes the read models, which may be the only evidence of a loss.
      await Continuity.pausing(store, [witnesses.dataDir], now).askWitnesses()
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
        mentionsAccount: (text) => request.accounts.some((account) => containsAccount(text, account)),
        keepsOriginals: store.keepsOriginals,
      })
    await retention.refresh()
    const outcomes = await eraseWithProgress({ store, erasures }, { ...request, by: { kind: 'apiKey', id: 'room-ledger erase' } }, isList)
    const steps = [
      ...(await remaining()),
      ...(await describeReplacedLedgers(store, settings.dataDir)),
      ...describeLocalInboxRemainder(settings.dataDir),
    ]
    const results = outcomes.map((outcome) => (isRefusal(outcome) ? outcome : withRemainingSteps(outcome, steps)))
    return { results, unfinishedBecause: request.isDryRun ? undefined : await explainUnfinished(rewrites) }
  } finally {
    await store.close()
  }
}

/** Checks earlier erasures too, because the command may be a repeat of one that failed. */
const explainUnfinished = async ({ erasures, getCompactionError }: LocalRewrites): Promise<string | undefined> => {
  const error = getCompactionError()
  return error && (await erasures.list()).some(({ status }) => status === 'running')
    ? `${error.message}\nFix the cause, and then run the command again or start the service.`
    : undefined
}
