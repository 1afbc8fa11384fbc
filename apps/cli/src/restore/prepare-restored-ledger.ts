import type { RestoreRecord } from '#audit'
import { createFeed } from '#feed'
import { Continuity } from '#ledger/continuity'
import { openStore } from '#ledger/open'
import { carryOverDecisions } from '#ledger/restore'
import type { Settings } from '#platform/settings'
import { createClock } from '#store'
import { openLocalRewrites } from '../common/local-rewrites.js'
import { UserError } from '../common/run-command.js'
import { describeCarryOver } from './describe-carry-over.js'
import { describeConnections } from './describe-connections.js'
import { recordRestore } from './record-restore.js'
import { openReplacedLedger } from './replaced-ledger.js'

/** Adds the later decisions and the restore record to the staged copy of a backup. The existing ledger is only read. */
export const prepareRestoredLedger = async (
  settings: Settings,
  { stagedFile, ledgerFile }: Readonly<Record<'stagedFile' | 'ledgerFile', string>>,
  { reason, hasKnownLoss }: { readonly reason: string | undefined; readonly hasKnownLoss: boolean },
): Promise<{ readonly description: string; readonly restore: RestoreRecord | undefined }> => {
  await using replaced = await openReplacedLedger(ledgerFile, settings)
  const { store } = await openStore({ kind: 'sqlite', path: stagedFile })
  try {
    const { timestamp: now } = createClock()
    const feed = createFeed({ store })
    const deps = {
      store,
      stamp: { sdkAppId: settings.live.sdkAppId, now },
      isShared: settings.eventStore.kind === 'eventstoredb',
      loadCursorEncoder: feed.getCursorEncoder,
      locateCursor: async (cursor: string) => {
        const result = await feed.locate(cursor)
        return result.ok ? result.place.position : undefined
      },
      finishRewrites: async () => {
        // The backup is known to lack events, and these jobs were decided before.
        using rewrites = openLocalRewrites(settings, { store, now, continuity: Continuity.readOnly(store, []) })
        await rewrites.erasures.resume()
        await rewrites.erasures.waitForCompaction()
      },
    }
    const report = await carryOverDecisions(deps, replaced && { log: replaced.log, isComplete: replaced.isComplete && !hasKnownLoss })
    const description = `${await describeCarryOver(report, store)}\n${await describeConnections(settings, store)}`
    return { description, restore: await recordRestore(settings, store, replaced, reason) }
  } catch (error) {
    throw new UserError(`Nothing was restored: ${(error as Error).message}`, { cause: error })
  } finally {
    await store.close()
  }
}
