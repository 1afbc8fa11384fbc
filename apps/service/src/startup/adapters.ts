import { createLiveEngine } from '#live-engine'
import type { Settings } from '#platform/settings'
import { moveDerivedFiles, removeDerivedFile } from '#index/derived'
import { namingStoreIfUnavailable, openLedger } from '#ledger/open'
import { openSink } from '#audit'
import { openSigning } from '../audit/open-signing.js'
import { startReadSide } from '../read-side/open-read-side.js'

/** The outside world, as the settings choose it. */
export type Adapters = Readonly<Awaited<ReturnType<typeof openAdapters>>>

export type Log = (level: 'debug' | 'info' | 'warn' | 'error', message: string) => void

/**
 * Opens the adapters that the settings name. The order matters: everything else reads from the store.
 * @param meanwhile may keep this thread busy: it is called while the one of the read side gets ready
 */
export const openAdapters = async (settings: Settings, log: Log, meanwhile: () => Promise<unknown>) => {
  const { dataDir, audit, live } = settings
  // There is no logger before the service is there.
  const waiting = (message: string) => process.stderr.write(`EVENT_STORE_URL: ${message}. Waiting for it\n`)
  const { store, projections } = await openLedger(settings, log, waiting)
  try {
    const signing = await openSigning(settings, store, log)
    const sink = audit.checkpointSink === undefined ? undefined : openSink(audit.checkpointSink)
    moveDerivedFiles(dataDir, ['directory', 'audit'])
    removeDerivedFile(dataDir, 'projections')
    const [readSide] = await Promise.all([startReadSide({ eventStore: settings.eventStore, dataDir }, store, log), meanwhile()])
    // It needs the framework.
    const { watchVendor } = await import('../health/counters.js')
    const { tracesEndpoint } = settings
    const tracing =
      tracesEndpoint === undefined ? undefined : (await import('../tracing/tracing.js')).createTracing(tracesEndpoint, live.baseUrl, log)
    return {
      store,
      directory: readSide.directory,
      projections: projections(({ level, projection, message }) => log(level, `projection ${projection}: ${message}`)),
      live: createLiveEngine({ ...live, ...watchVendor(log, tracing?.vendorAnswered) }),
      auditLog: readSide.auditLog,
      readSide,
      signing,
      sink,
      /** Undefined: tracing is off, and its libraries are not loaded. */
      tracing,
    }
  } catch (error) {
    await store.close()
    throw namingStoreIfUnavailable(error)
  }
}

/** Stops in the reverse order: readers first, the store last. */
export const closeAdapters = async ({ store, directory, projections, live, auditLog, readSide, tracing }: Adapters): Promise<void> => {
  const tracesSent = tracing?.close()
  await Promise.all([projections.stop(), directory.stop(), auditLog.stop(), live.close()])
  await readSide.stop()
  await store.close()
  await tracesSent
}
