import { MessageChannel, Worker } from 'node:worker_threads'
import type { Logger } from 'pino'
import { openAuditLogReader } from '#audit'
import { openIndexReader } from '#index'
import { serveProjectors, startProjectorThread, type ProjectorThread } from '#index/projectors'
import { merkleTreeStreams, type LogTaskRunner } from '#ledger'
import type { RawEventLog } from '#store'
import { getReadModelFileOptions, createProjectorFactory, type ReadSideSettings } from './thread.js'

/**
 * Starts the worker thread that maintains the read models, so that rebuilding, indexing, and hashing never delay a callback.
 * @throws StoreUnavailableError
 * @throws Error if another process has a read-model database open, or if the directory is not writable.
 */
export const startReadSide = async (
  settings: ReadSideSettings,
  store: RawEventLog,
  logger: Logger,
  trustedOperators?: readonly string[],
) => {
  const { getProjector, runTask, stop } = await startProjectorThread(() => spawn(settings), logger, store.invalidation)
  return {
    roomIndex: openIndexReader(getProjector('directory'), getReadModelFileOptions('directory', settings, store, logger), trustedOperators),
    auditLog: openAuditLogReader(getProjector('audit'), {
      ...getReadModelFileOptions('audit', settings, store, logger),
      streams: merkleTreeStreams,
    }),
    runLogTask: runTask as LogTaskRunner,
    /** Stops the worker thread. Call this after all readers have stopped. */
    stop,
  }
}

/**
 * Runs the projectors in a worker thread. When tests run the TypeScript sources, it uses the current thread instead, because a worker
 * thread can load only compiled files.
 */
const spawn = (readSide: ReadSideSettings): ProjectorThread =>
  import.meta.url.endsWith('.ts') ? runOnCurrentThread(readSide) : runInWorker(readSide)

const runInWorker = (readSide: ReadSideSettings): ProjectorThread => {
  const worker = new Worker(new URL('./thread.js', import.meta.url), {
    workerData: { readSide },
    // Each batch produces only short-lived garbage, so a larger young generation would just waste memory.
    resourceLimits: { maxYoungGenerationSizeMb: 16 },
  })
  let failure: Error | undefined
  worker.on('error', (error) => (failure = error as Error))
  return { port: worker, ended: new Promise((resolve) => worker.once('exit', () => resolve(failure))), end: () => worker.terminate() }
}

const runOnCurrentThread = (readSide: ReadSideSettings): ProjectorThread => {
  const { port1, port2 } = new MessageChannel()
  serveProjectors(port2, createProjectorFactory(readSide))
  return { port: port1, ended: new Promise((resolve) => port1.once('close', () => resolve(undefined))), end: async () => port1.close() }
}
