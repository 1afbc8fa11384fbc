import { parentPort, workerData } from 'node:worker_threads'
import { openIndexWriter } from '#index'
import { evidenceStreams } from '#ledger'
import { isRoomNotFound } from '#live-engine'
import { createLogger, type Logger } from '#platform/logging'
import type { Settings } from '#platform/settings'
import { derivedFilePath, serveProjectors, type OpenProjectors } from '#index/derived'
import { openEventLog } from '#ledger/open'
import { openAuditLogWriter } from '#audit'
import type { EventLog } from '#store'

/** The settings that the thread needs. */
export type ReadSideSettings = Pick<Settings, 'eventStore' | 'dataDir'>

/** What both threads open a derived file with. */
export const getDerivedFileOptions = (name: string, { dataDir }: ReadSideSettings, store: EventLog, logger: Logger) => ({
  file: derivedFilePath(dataDir, name),
  store,
  logger,
})

/** Opens all that follows the log: the search index and the tree. */
export const createProjectorFactory =
  (settings: ReadSideSettings): OpenProjectors =>
  async (logDestination, changed) => {
    // The main thread applies LOG_LEVEL.
    const logger = createLogger('trace', logDestination)
    await using opening = new AsyncDisposableStack()
    const store = opening.adopt(await openEventLog(settings.eventStore, logger), (opened) => opened.close())
    const at = (name: string) => ({ ...getDerivedFileOptions(name, settings, store, logger), changed: () => changed(name) })
    const directory = opening.adopt(await openIndexWriter({ ...at('directory'), deniesRoom: isRoomNotFound }), (opened) => opened.stop())
    const audit = await openAuditLogWriter({ ...at('audit'), streams: evidenceStreams })
    opening.move()
    return { projectors: { directory, audit }, store }
  }

const given = workerData as { readonly readSide?: ReadSideSettings } | null
// Loaded as a thread of its own; tests load it beside what asks.
if (given?.readSide && parentPort) {
  serveProjectors(parentPort, createProjectorFactory(given.readSide))
}
