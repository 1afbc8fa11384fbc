import { listUnerasedCopies, webhookStreams } from '#feed/deliveries'
import { createConsumerStore, createFeed } from '#feed'
import { createErasures, isRefusal } from '#ledger'
import { removeDerivedFile } from '#index/derived'
import { logger } from './logger.js'
import { print, UserError } from './run-command.js'
import { loadServeSettings } from './settings.js'
import { openLocalLedger, checkStoreExists } from './stores.js'

interface EraseOptions {
  readonly reason: string
  readonly dryRun?: boolean
}

/** The command: does what `POST /v1/erasures` does, while no service runs. @throws Refused */
export const eraseAccount = async (account: string, { reason, dryRun = false }: EraseOptions): Promise<void> => {
  const settings = loadServeSettings()
  const missing = checkStoreExists(settings.eventStore)
  if (missing) {
    throw new UserError(missing)
  }
  const { store, now } = await openLocalLedger(settings, 'can erase it: POST /v1/erasures.')
  const exiting = new AbortController()
  try {
    const feed = createFeed({ store })
    // The service computes these files again when it starts.
    const forget = async (): Promise<void> => ['directory', 'audit'].forEach((name) => removeDerivedFile(settings.dataDir, name))
    const erasures = createErasures({
      store,
      stamp: { sdkAppId: settings.live.sdkAppId, now },
      derivedFiles: [{ rewrite: forget, rebuild: forget, compact: async () => undefined }],
      loadCursorEncoder: feed.getCursorEncoder,
      onRewritten: () => undefined,
      // The command exits instead of retrying. Running it again, or starting the service, continues a failed erasure.
      shutdownSignal: exiting.signal,
      logger,
    })
    const consumers = (streams?: typeof webhookStreams) =>
      createConsumerStore({ store, locate: feed.locate, now, ...(streams && { streams }) })
    const remaining = () =>
      listUnerasedCopies({
        consumers: consumers(),
        webhooks: consumers(webhookStreams),
        keepsOriginals: settings.eventStore.kind === 'eventstoredb',
      })
    const show = async (answer: object): Promise<void> => print(`${JSON.stringify({ ...answer, remaining: await remaining() }, null, 2)}\n`)
    if (dryRun) {
      return await show(await erasures.count(account))
    }
    const erasure = await erasures.erase({ account, reason, by: { kind: 'apiKey', id: 'room-ledger erase' } })
    // Even a rejected request first finishes interrupted erasures.
    await erasures.waitForCompaction()
    if (isRefusal(erasure)) {
      throw new UserError(explain(erasure))
    }
    await show((await erasures.list()).find(({ erasureId }) => erasureId === erasure.erasureId)!)
  } finally {
    exiting.abort()
    await store.close()
  }
}

const explain = (refusal: { readonly refused: string; readonly roomIds?: readonly string[] }): string =>
  refusal.roomIds
    ? `The account is in use in ${refusal.roomIds.join(', ')}: give these rooms to another account or destroy them first.`
    : '--reason must not hold the account: it is kept for good.'
