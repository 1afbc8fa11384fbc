import { parentPort, workerData } from 'node:worker_threads'
import { openIndexWriter } from '#index'
import { evidenceStreams } from '#ledger'
import { deniesRoom } from '#live-engine'
import type { Settings } from '#platform/settings'
import { derivedFile, serveFollowers, type Served, type ServeTools } from '#index/derived'
import { openEventLog } from '#ledger/open'
import { keepAuditLog } from '#audit'

/** The settings that the thread needs. */
export type ReadSideSettings = Pick<Settings, 'eventStore' | 'dataDir'>

/** Opens all that follows the log: the search index and the tree. */
export const openReadSide = async ({ eventStore, dataDir }: ReadSideSettings, { log, changed }: ServeTools): Promise<Served> => {
  const store = await openEventLog(eventStore, log)
  const opened: { close(): Promise<unknown> }[] = [store]
  const at = (name: string) => ({
    file: derivedFile(dataDir, name),
    store,
    log: (message: string) => log('warn', `${name}: ${message}`),
    changed: () => changed(name),
  })
  try {
    const directory = await openIndexWriter({ ...at('directory'), deniesRoom })
    opened.push({ close: directory.stop })
    const audit = await keepAuditLog({ ...at('audit'), streams: evidenceStreams })
    opened.push({ close: audit.stop })
    return { followers: { directory, audit }, close: store.close }
  } catch (error) {
    for (const one of opened.toReversed()) await one.close()
    throw error
  }
}

const given = workerData as { readonly readSide?: ReadSideSettings } | null
// Loaded as a thread of its own; tests load it beside what asks.
if (given?.readSide && parentPort) void serveFollowers(parentPort, (tools) => openReadSide(given.readSide!, tools))
