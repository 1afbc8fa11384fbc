import { createFeed } from '#feed'
import { AccountErasureService, createRetentionService, RewriteRunner, type RetentionService } from '#ledger'
import { confirmInboxesOffline } from '#ledger/coverage'
import type { Settings } from '#platform/settings'
import type { LocalLedger } from './local-receiver.js'
import { logger } from './logger.js'

/** Disposing it stops all retries. A failed job resumes the next time a command is run or the service starts. */
export interface LocalRewrites extends Disposable {
  readonly erasures: AccountErasureService
  /** It only finishes interrupted batches. */
  readonly retention: RetentionService
  readonly getCompactionError: () => Error | undefined
}

/**
 * Creates the services that rewrite events, for a command that runs without the service.
 * @param removeReadModels Called when the read models have become outdated.
 */
export const openLocalRewrites = (
  { dataDir, live: { sdkAppId, adminAccount, recordOnAir } }: Settings,
  { store, now }: Pick<LocalLedger, 'store' | 'now'>,
  removeReadModels: () => Promise<void> = async () => undefined,
): LocalRewrites => {
  const exiting = new AbortController()
  const deps = {
    store,
    stamp: { sdkAppId, now },
    derivedFiles: [{ rewrite: removeReadModels, rebuild: removeReadModels, compact: async () => undefined }],
    confirmOtherInboxes: () => confirmInboxesOffline(store, dataDir),
    shutdownSignal: exiting.signal,
    logger,
  }
  const runner = new RewriteRunner(deps)
  const retention = createRetentionService({ ...deps, days: 0 }, runner)
  const erasures = new AccountErasureService(
    { ...deps, adminAccount, recordsOnAir: recordOnAir, loadCursorEncoder: createFeed({ store }).getCursorEncoder },
    runner,
  )
  return {
    erasures,
    retention,
    getCompactionError: () => runner.lastCompactionError,
    [Symbol.dispose]: () => {
      exiting.abort()
      void retention.stop()
    },
  }
}
