import type { Logger } from 'pino'
import { filterForeignEvents, assertReleaseCanRead, withMinimumReleaseChecks, type EventLog, type EventStore } from '#store'
import { openSqliteEventLog, openSqliteEventStore } from '#store/sqlite'
import type { EventStoreSettings } from '#platform/settings'
import {
  validateProjection,
  createEmbeddedProjections,
  projectionDefinitions,
  withLocalFallback,
  type Projections,
} from '#store/projections'
import { isFact } from '#room'
import { findEventDefect } from './find-defect.js'
import { assertServerHasLedger, LedgerMissingError, readLedgerReference } from './own-ledger.js'
import { assertNoRestoreMark, RestoreMarkError, type RestoreMark } from '../continuity/restore-progress.js'
import { stateStreams } from './stream-formats.js'

export interface OpenedStore {
  readonly store: EventStore
  /**
   * Creates the ledger's projections. They run on the server with EventStoreDB, and in this process with SQLite. Stop them before closing
   * the store.
   */
  readonly projections: (logger?: Logger) => Projections
  /**
   * From now on, the store is unavailable whenever the server does not have the ledger that it has now, or a restore has marked that
   * ledger. Absent with SQLite, whose file is locked.
   */
  readonly bindToLedger?: () => Promise<void>
}

export interface OpenStoreOptions {
  /** Receives messages for operators. Warnings are informational, and errors require action. Messages never contain events or passwords. */
  readonly logger?: Logger
  /** On EventStoreDB, the file that keeps the index of rewritten events for the next start. Only one open store can use it. */
  readonly overlayPath?: string | undefined
  /** How long to retry an unresponsive server, in milliseconds. Default: 10,000. */
  readonly retryForMs?: number
  /**
   * If set, `openStore` waits for the server to start instead of failing, and periodically calls this function with the reason for the
   * wait.
   */
  readonly onWaiting?: ((message: string) => void) | undefined
  /** With `onWaiting`, also waits if the host name does not resolve, which otherwise counts as a wrong setting. */
  readonly waitsForHost?: boolean | undefined
  /** Set it to false to read from any node, such as the last survivor of a cluster. That node may be behind. Default: true. */
  readonly requiresLeader?: boolean | undefined
  /** Also opens a ledger that a restore has only partly written, or has replaced. */
  readonly allowedMark?: RestoreMark
}

/**
 * Opens the configured store. A missing SQLite file is created.
 * @throws UnusableStoreFileError if the file is in use or is not a Room Ledger store
 * @throws InvalidConnectionStringError
 * @throws UnreadableLedgerError
 * @throws StoreUnavailableError
 */
export const openStore = async (settings: EventStoreSettings, options: OpenStoreOptions = {}): Promise<OpenedStore> => {
  const opened = await openAdapter(settings, options)
  try {
    await assertReleaseCanRead(opened.store)
    if (settings.kind === 'eventstoredb') {
      await assertNoRestoreMark(opened.store, options.allowedMark)
    }
    return opened
  } catch (error) {
    await opened.store.close()
    throw error
  }
}

const openAdapter = async (
  settings: EventStoreSettings,
  { logger, retryForMs, onWaiting, waitsForHost, overlayPath, requiresLeader }: OpenStoreOptions,
): Promise<OpenedStore> => {
  if (settings.kind === 'sqlite') {
    // Even a SQLite file can contain events that other programs wrote, because `migrate` copies them from EventStoreDB.
    const store = filterForeignEvents(await openSqliteEventStore({ path: settings.path, logger }), findEventDefect)
    return { store, projections: () => createEmbeddedProjections(store, projectionDefinitions) }
  }
  // The driver is slow to load, so import it only when it is needed.
  const { openEventStoreDb } = await import('#store/eventstoredb')
  const {
    store: serverStore,
    projections,
    rewritten,
    guardServer,
  } = await openEventStoreDb({ ...settings, stateStreams, logger, retryForMs, onWaiting, waitsForHost, overlayPath, requiresLeader })
  const store = withMinimumReleaseChecks(filterForeignEvents(serverStore, findEventDefect))
  return {
    store,
    bindToLedger: async () => {
      const ledger = await readLedgerReference(store)
      const report = createRejectionReporter(logger)
      if (ledger) {
        guardServer((log) => assertServerHasLedger(filterForeignEvents(log, findEventDefect), ledger).catch(report))
      }
    },
    projections: (projectionsLogger) => {
      const serverProjections = projections(projectionDefinitions, { check: validateProjection, logger: projectionsLogger })
      const embedded = createEmbeddedProjections(store, projectionDefinitions)
      // EventStoreDB's projections still show the original content of rewritten events, so compute the projections of those rooms locally.
      const isOutdated = (stream: string): boolean => rewritten.isIn(`room${stream.slice(stream.indexOf('-'))}`)
      return withLocalFallback(serverProjections, { local: embedded, isOutdated, isFact, logger: projectionsLogger })
    },
  }
}

const reportIntervalMs = 60_000

/** Returns an error handler that logs why the server is rejected, because such a server looks healthy from outside. It rethrows the error. */
const createRejectionReporter = (logger: Logger | undefined) => {
  let reportedAt = -Infinity
  return (error: unknown): never => {
    if ((error instanceof LedgerMissingError || error instanceof RestoreMarkError) && performance.now() - reportedAt > reportIntervalMs) {
      reportedAt = performance.now()
      logger?.error(error.message)
    }
    throw error
  }
}

/** Opens the event log for reading, while another thread or process has the store open. Throws the same errors as `openStore`. */
export const openEventLog = async (settings: EventStoreSettings, logger: Logger, overlayPath?: string): Promise<EventLog> => {
  if (settings.kind === 'sqlite') {
    return openLedgerFile(settings.path)
  }
  const { store, bindToLedger } = await openStore(settings, { logger, overlayPath })
  await bindToLedger?.().catch(async (error: unknown) => {
    await store.close()
    throw error
  })
  return store
}

/** Opens a SQLite ledger without locking or changing it. */
export const openLedgerFile = (path: string): EventLog => filterForeignEvents(openSqliteEventLog(path), findEventDefect)
