import { MessageChannel, Worker } from 'node:worker_threads'
import { openIndexReader, type Directory } from '#index'
import type { EventStore } from '#store'
import { evidenceStreams } from '#ledger'
import { derivedFile, serveFollowers, startFollowers, type ServeTools, type Thread } from '#index/derived'
import { readAuditLog, type AuditLog } from '#audit'
import { openReadSide, type ReadSideSettings } from './thread.js'

/** The derived files, as the main thread sees them: it only reads, and the other thread writes. */
export interface ReadSide {
  readonly directory: Directory
  readonly auditLog: AuditLog
  /** To be called when all readers have stopped. */
  stop(): Promise<void>
}

/**
 * Starts the thread that follows the log: what rebuilds, indexes and hashes must not make callbacks wait.
 * @throws StoreUnavailable
 * @throws Error when another process has a file open, or nothing can be written there
 */
export const startReadSide = async (settings: ReadSideSettings, store: EventStore, log: ServeTools['log']): Promise<ReadSide> => {
  const followers = await startFollowers(() => spawn(settings), log)
  const at = (name: string) => ({
    file: derivedFile(settings.dataDir, name),
    store,
    log: (message: string) => log('warn', `${name}: ${message}`),
  })
  return {
    directory: openIndexReader(followers.follower('directory'), at('directory')),
    auditLog: readAuditLog(followers.follower('audit'), { ...at('audit'), streams: evidenceStreams }),
    stop: followers.stop,
  }
}

/** A thread loads built files alone: from the sources, as tests run them, the followers share the thread with what asks. */
const spawn = (readSide: ReadSideSettings): Thread => (import.meta.url.endsWith('.ts') ? besideUs(readSide) : inThread(readSide))

const inThread = (readSide: ReadSideSettings): Thread => {
  const worker = new Worker(new URL('./thread.js', import.meta.url), {
    workerData: { readSide },
    // A batch leaves only garbage, so a larger young generation would only take memory.
    resourceLimits: { maxYoungGenerationSizeMb: 16 },
  })
  let failure: Error | undefined
  worker.on('error', (error) => (failure = error as Error))
  return {
    postMessage: (message) => worker.postMessage(message),
    on: (event, listener) => worker.on(event, listener),
    ended: new Promise((resolve) => worker.once('exit', () => resolve(failure))),
    end: () => worker.terminate(),
  }
}

const besideUs = (readSide: ReadSideSettings): Thread => {
  const { port1, port2 } = new MessageChannel()
  void serveFollowers(port2, (tools) => openReadSide(readSide, tools))
  return {
    postMessage: (message) => port1.postMessage(message),
    on: (event, listener) => port1.on(event, listener),
    ended: new Promise((resolve) => port1.once('close', () => resolve(undefined))),
    end: async () => port1.close(),
  }
}
