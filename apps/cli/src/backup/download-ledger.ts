import { dirname } from 'node:path'
import { isBackedUpStream, openStore } from '#ledger/open'
import type { Settings } from '#platform/settings'
import { LogReplacedError, readLastRevision, type EventLog, type EventStore, type RecordedEvent } from '#store'
import { groupIntoBatches } from '../common/batches.js'
import { selectEvents } from '../migrate/migrate-log.js'
import { runWithTerminalProgress } from '../common/progress.js'
import { assertSpaceForCopy } from './copy-space.js'

const pageLimits = {
  count: 500,
  size: 2 * 1024 * 1024,
  sizeOf: ({ data, metadata }: RecordedEvent): number => JSON.stringify([data, metadata]).length,
}

/**
 * Copies a ledger from EventStoreDB to a new SQLite file, as it was at one position. Instances can keep writing. An erasure that is in
 * flight is copied with its journal entry, as if the service had crashed at that position.
 * @returns that position
 * @throws StoreUnavailableError
 * @throws NotEnoughSpaceError
 */
export const downloadLedger = async (server: EventLog, path: string, settings: Settings): Promise<bigint> => {
  // Reads reflect every rewrite up to the last sync, so the copy must not end before the last of them.
  const head = await server.head()
  const lastRewrite = await server.syncRewrites()
  const end = lastRewrite > head ? lastRewrite : head
  await server.logReplacements.check()

  const { store: file } = await openStore({ kind: 'sqlite', path })
  await runWithTerminalProgress('Reading the ledger', undefined, async (advance) => {
    for await (const page of groupIntoBatches(selectEvents(server.raw.readAll(), isBackedUpStream, end), pageLimits)) {
      // The size of the whole ledger is not known in advance.
      assertSpaceForCopy(dirname(path), pageLimits.size, settings)
      await appendPage(file, page)
      advance(page.length)
    }
  }).finally(() => file.close())

  await server.logReplacements.check()
  if (server.logReplacements.count > 0) {
    throw new LogReplacedError()
  }
  return end
}

/** SQLite commits concurrent appends in order and together, so a page needs only one fsync. */
const appendPage = async (file: EventStore, page: readonly RecordedEvent[]): Promise<void> => {
  const lastRevisions = new Map<string, number>()
  for (const stream of new Set(page.map((event) => event.stream))) {
    lastRevisions.set(stream, await readLastRevision(file, stream))
  }
  await Promise.all(
    page.map(async (event) => {
      const { stream, revision } = event
      const lastRevision = lastRevisions.get(stream)!
      lastRevisions.set(stream, revision)
      const result = await file.appendAfterGap(stream, [event], lastRevision, revision)
      if (!result.ok || result.revision !== revision) {
        throw new Error(`Revision ${revision} of the stream ${stream} could not be copied.`)
      }
    }),
  )
}
