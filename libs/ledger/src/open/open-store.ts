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
import { assertRestoreFinished } from './restore-progress.js'
import { stateStreams } from './stream-formats.js'

export interface OpenedStore {
  readonly store: EventStore
  /** The rewritten events whose original content is still on the server's disk. Absent with SQLite, which removes that content. */
  readonly maskedEvents?: { readonly isEmpty: () => boolean; readonly has: (position: bigint) => boolean }
  /**
   * Creates the ledger's projections. They run on the server with EventStoreDB, and in this process with SQLite. Stop them before closing
   * the store.
   */
  readonly projections: (logger?: Logger) => Projections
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
  /** Also opens a ledger that a restore has only partly written. */
  readonly isRestoreTarget?: boolean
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
    if (settings.kind === 'eventstoredb' && !options.isRestoreTarget) {
      await assertRestoreFinished(opened.store)
    }
    return opened
  } catch (error) {
    await opened.store.close()
    throw error
  }
}

const openAdapter = async (
  settings: EventStoreSettings,
  { logger, retryForMs, onWaiting, waitsForHost, overlayPath }: OpenStoreOptions,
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
  } = await openEventStoreDb({ ...settings, stateStreams, logger, retryForMs, onWaiting, waitsForHost, overlayPath })
  const store = withMinimumReleaseChecks(filterForeignEvents(serverStore, findEventDefect))
  return {
    store,
    maskedEvents: { isEmpty: () => rewritten.upTo() < 0n, has: rewritten.isAt },
    projections: (projectionsLogger) => {
      const serverProjections = projections(projectionDefinitions, { check: validateProjection, logger: projectionsLogger })
      const embedded = createEmbeddedProjections(store, projectionDefinitions)
      // EventStoreDB's projections still show the original content of rewritten events, so compute the projections of those rooms locally.
      const isOutdated = (stream: string): boolean => rewritten.isIn(`room${stream.slice(stream.indexOf('-'))}`)
      return withLocalFallback(serverProjections, { local: embedded, isOutdated, isFact, logger: projectionsLogger })
    },
  }
}

/** Opens the event log for reading, while another thread or process has the store open. Throws the same errors as `openStore`. */
export const openEventLog = async (settings: EventStoreSettings, logger: Logger, overlayPath?: string): Promise<EventLog> =>
  settings.kind === 'sqlite' ? openLedgerFile(settings.path) : (await openStore(settings, { logger, overlayPath })).store

/** Opens a SQLite ledger without locking or changing it. */
export const openLedgerFile = (path: string): EventLog => filterForeignEvents(openSqliteEventLog(path), findEventDefect)
