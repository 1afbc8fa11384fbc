import { listManualErasureSteps, webhookStreamNames } from '#feed/deliveries'
import { createConsumerStore, createFeed } from '#feed'
import { createAccountErasureService, isRefusal } from '#ledger'
import { removeReadModelFile } from '#index/derived'
import { logger } from './logger.js'
import { print, UserError } from './run-command.js'
import { loadServeSettings } from './settings.js'
import { openLocalLedger, checkStoreExists } from './stores.js'

interface EraseOptions {
  readonly reason: string
  readonly dryRun?: boolean
}

/**
 * Runs `room-ledger erase`, which does the same as `POST /v1/erasures` while the service is stopped.
 * @throws UserError
 */
export const eraseAccount = async (account: string, { reason, dryRun = false }: EraseOptions): Promise<void> => {
  const settings = loadServeSettings()
  const storeProblem = checkStoreExists(settings.eventStore)
  if (storeProblem) {
    throw new UserError(storeProblem)
  }
  const { store, now } = await openLocalLedger(settings, 'To erase the account through the running service, call POST /v1/erasures.')
  const exiting = new AbortController()
  try {
    const feed = createFeed({ store })
    // It is safe to delete the read-model databases, because the service rebuilds them when it starts.
    const removeDerivedFiles = async (): Promise<void> =>
      ['directory', 'audit'].forEach((name) => removeReadModelFile(settings.dataDir, name))
    const erasures = createAccountErasureService({
      store,
      stamp: { sdkAppId: settings.live.sdkAppId, now },
      derivedFiles: [{ rewrite: removeDerivedFiles, rebuild: removeDerivedFiles, compact: async () => undefined }],
      loadCursorEncoder: feed.getCursorEncoder,
      onRewritten: () => undefined,
      // Stop retrying when the command exits. A failed erasure resumes the next time the command is run or the service starts.
      shutdownSignal: exiting.signal,
      logger,
    })
    const consumers = (streams?: typeof webhookStreamNames) =>
      createConsumerStore({ store, locate: feed.locate, now, ...(streams && { streams }) })
    const remaining = () =>
      listManualErasureSteps({
        consumers: consumers(),
        webhooks: consumers(webhookStreamNames),
        keepsOriginals: settings.eventStore.kind === 'eventstoredb',
      })
    const printResult = async (result: object): Promise<void> =>
      print(`${JSON.stringify({ ...result, remaining: await remaining() }, null, 2)}\n`)
    if (dryRun) {
      return await printResult(await erasures.preview({ account }))
    }
    const erasure = await erasures.erase({ account, reason, by: { kind: 'apiKey', id: 'room-ledger erase' } })
    // Wait for compaction even if this erasure was rejected, because the request may have resumed an earlier, interrupted erasure.
    await erasures.waitForCompaction()
    if (isRefusal(erasure)) {
      throw new UserError(explainRejection(erasure))
    }
    await printResult((await erasures.list()).find(({ erasureId }) => erasureId === erasure.erasureId)!)
  } finally {
    exiting.abort()
    await store.close()
  }
}

const explainRejection = (refusal: { readonly refused: string; readonly roomIds?: readonly string[] }): string =>
  refusal.roomIds
    ? `The account is in use in these rooms: ${refusal.roomIds.join(', ')}. Transfer the rooms to another account or destroy them first.`
    : '--reason must not contain the account name, because the reason is stored permanently.'
