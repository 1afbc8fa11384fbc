import { parentPort, workerData } from 'node:worker_threads'
import { openIndexWriter } from '#index'
import { evidenceStreams } from '#ledger'
import { deniesRoom } from '#live-engine'
import { createLogger, type Logger } from '#platform/logging'
import type { Settings } from '#platform/settings'
import { derivedFile, serveFollowers, type OpenFollowers } from '#index/derived'
import { openEventLog } from '#ledger/open'
import { keepAuditLog } from '#audit'
import type { EventLog } from '#store'

/** The settings that the thread needs. */
export type ReadSideSettings = Pick<Settings, 'eventStore' | 'dataDir'>

/** What both threads open a derived file with. */
export const fileOf = (name: string, { dataDir }: ReadSideSettings, store: EventLog, logger: Logger) => ({
  file: derivedFile(dataDir, name),
  store,
  logger,
})

/** Opens all that follows the log: the search index and the tree. */
export const followersOf =
  (settings: ReadSideSettings): OpenFollowers =>
  async (logDestination, changed) => {
    // The main thread applies LOG_LEVEL.
    const logger = createLogger('trace', logDestination)
    await using opening = new AsyncDisposableStack()
    const store = opening.adopt(await openEventLog(settings.eventStore, logger), (opened) => opened.close())
    const at = (name: string) => ({ ...fileOf(name, settings, store, logger), changed: () => changed(name) })
    const directory = opening.adopt(await openIndexWriter({ ...at('directory'), deniesRoom }), (opened) => opened.stop())
    const audit = await keepAuditLog({ ...at('audit'), streams: evidenceStreams })
    opening.move()
    return { followers: { directory, audit }, store }
  }

const given = workerData as { readonly readSide?: ReadSideSettings } | null
// Loaded as a thread of its own; tests load it beside what asks.
if (given?.readSide && parentPort) {
  serveFollowers(parentPort, followersOf(given.readSide))
}
