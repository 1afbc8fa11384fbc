import { parentPort, workerData } from 'node:worker_threads'
import { openIndexWriter } from '#index'
import { createLocalTaskRunner, erasuresStream, merkleTreeStreams } from '#ledger'
import { isRoomNotFound } from '#live-engine'
import { createLogger, type Logger } from '#platform/logging'
import type { Settings } from '#platform/settings'
import { getReadModelFilePath, serveProjectors, type ProjectorHostFactory } from '#index/projectors'
import { isExpiringStream, nonRoomStreams, openEventLog } from '#ledger/open'
import { openAuditLogWriter } from '#audit'
import type { RawEventLog } from '#store'

/** The settings that the worker thread needs. */
export type ReadSideSettings = Pick<Settings, 'eventStore' | 'dataDir'>

/** Returns the options that both the main thread and the worker thread use to open a read-model database. */
export const getReadModelFileOptions = (name: string, { dataDir }: ReadSideSettings, store: RawEventLog, logger: Logger) => ({
  file: getReadModelFilePath(dataDir, name),
  store,
  logger,
})

/** Creates the function that opens both projectors: the room index and the Merkle tree. */
export const createProjectorFactory =
  (settings: ReadSideSettings): ProjectorHostFactory =>
  async (logDestination, onChange) => {
    // Log messages are filtered by LOG_LEVEL on the main thread.
    const logger = createLogger('trace', logDestination)
    await using cleanup = new AsyncDisposableStack()
    const overlayPath = getReadModelFilePath(settings.dataDir, 'rewrites-worker')
    const store = cleanup.adopt(await openEventLog(settings.eventStore, logger, overlayPath), (resource) => resource.close())
    const getOptions = (name: string) => ({
      ...getReadModelFileOptions(name, settings, store.raw, logger),
      onStatusChange: () => onChange(name),
    })
    const indexOptions = {
      ...getOptions('directory'),
      isRoomNotFound,
      monitoredPrefixes: nonRoomStreams.filter((prefix) => !isExpiringStream(prefix)),
      rewriteRecordStream: erasuresStream,
    }
    const roomIndex = cleanup.adopt(await openIndexWriter(indexOptions), (resource) => resource.stop())
    // Every list and total needs the room index, whereas only auditors wait for the audit tables.
    const auditLog = await openAuditLogWriter({ ...getOptions('audit'), streams: merkleTreeStreams, buildAfter: roomIndex })
    cleanup.move()
    const runTask = createLocalTaskRunner(store) as (task: string, input: unknown) => Promise<unknown>
    return { projectors: { directory: roomIndex, audit: auditLog }, store, runTask }
  }

const workerOptions = workerData as { readonly readSide?: ReadSideSettings } | null
// Start only if this module is a worker's entry point. The main thread imports it too.
if (workerOptions?.readSide && parentPort) {
  serveProjectors(parentPort, createProjectorFactory(workerOptions.readSide))
}
