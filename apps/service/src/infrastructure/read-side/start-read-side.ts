import { MessageChannel, Worker } from 'node:worker_threads'
import type { Logger } from 'pino'
import { openAuditLogReader } from '#audit'
import { openIndexReader } from '#index'
import { serveProjectors, startProjectorThread, type ProjectorThread } from '#index/derived'
import { evidenceStreams } from '#ledger'
import type { EventStore } from '#store'
import { getDerivedFileOptions, createProjectorFactory, type ReadSideSettings } from './thread.js'

/**
 * Starts the thread that follows the log: what rebuilds, indexes and hashes must not make callbacks wait.
 * @throws StoreUnavailable
 * @throws Error when another process has a file open, or nothing can be written there
 */
export const startReadSide = async (settings: ReadSideSettings, store: EventStore, logger: Logger) => {
  const { follower, stop } = await startProjectorThread(() => spawn(settings), logger)
  return {
    directory: openIndexReader(follower('directory'), getDerivedFileOptions('directory', settings, store, logger)),
    auditLog: openAuditLogReader(follower('audit'), {
      ...getDerivedFileOptions('audit', settings, store, logger),
      streams: evidenceStreams,
    }),
    /** To be called when all readers have stopped. */
    stop,
  }
}
/** The derived files, as the main thread sees them: it only reads, and the other thread writes. */
export type ReadSide = Awaited<ReturnType<typeof startReadSide>>

/** A thread loads built files alone: from the sources, as tests run them, the followers share the thread with what asks. */
const spawn = (readSide: ReadSideSettings): ProjectorThread => (import.meta.url.endsWith('.ts') ? besideUs(readSide) : inThread(readSide))

const inThread = (readSide: ReadSideSettings): ProjectorThread => {
  const worker = new Worker(new URL('./thread.js', import.meta.url), {
    workerData: { readSide },
    // A batch leaves only garbage, so a larger young generation would only take memory.
    resourceLimits: { maxYoungGenerationSizeMb: 16 },
  })
  let failure: Error | undefined
  worker.on('error', (error) => (failure = error as Error))
  return { port: worker, ended: new Promise((resolve) => worker.once('exit', () => resolve(failure))), end: () => worker.terminate() }
}

const besideUs = (readSide: ReadSideSettings): ProjectorThread => {
  const { port1, port2 } = new MessageChannel()
  serveProjectors(port2, createProjectorFactory(readSide))
  return { port: port1, ended: new Promise((resolve) => port1.once('close', () => resolve(undefined))), end: async () => port1.close() }
}
