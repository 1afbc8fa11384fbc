import { createFeed } from '#feed'
import { createRewriteServices, type AccountErasureService, type RetentionService } from '#ledger'
import type { Continuity } from '#ledger/continuity'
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
  settings: Settings,
  { store, now, continuity }: Pick<LocalLedger, 'store' | 'now'> & { readonly continuity: Continuity },
  removeReadModels: () => Promise<void> = async () => undefined,
): LocalRewrites => {
  const exiting = new AbortController()
  const { runner, erasures, retention } = createRewriteServices(settings, {
    store,
    now,
    continuity,
    derivedFiles: [{ rewrite: removeReadModels, rebuild: removeReadModels, compact: async () => undefined }],
    loadCursorEncoder: createFeed({ store }).getCursorEncoder,
    confirmOtherInboxes: () => confirmInboxesOffline(store, settings.dataDir),
    shutdownSignal: exiting.signal,
    logger,
  })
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
