import type { Logger } from 'pino'
import type { EventLog, EventStore } from '#store'
import { openSqliteEventLog, openSqliteEventStore } from '#store/sqlite'
import type { EventStoreSettings } from '#platform/settings'
import { validateProjection, createEmbeddedProjections, projectionDefinitions, type Projections } from '#store/projections'

export interface OpenedStore {
  readonly store: EventStore
  /**
   * Creates the ledger's projections. They run on the server with EventStoreDB, and in this process with SQLite. Stop them before closing
   * the store.
   */
  readonly projections: (logger?: Logger) => Projections
}

export interface OpenStoreOptions {
  /** Receives warnings (informational) and errors (action needed) for operators. They never contain events or passwords. */
  readonly logger?: Logger
  /** How long to retry an unresponsive server, in milliseconds. Default: 10,000. */
  readonly retryForMs?: number
  /** If set, opening waits for a server that is not up yet, and periodically calls this with the reason. By default, opening fails. */
  readonly onWaiting?: ((message: string) => void) | undefined
}

/**
 * Opens the configured store. A missing SQLite file is created.
 * @throws UnusableStoreFileError if the file is in use or is not a Room Ledger store
 * @throws InvalidConnectionStringError
 * @throws StoreUnavailableError
 */
export const openStore = async (
  settings: EventStoreSettings,
  { logger, retryForMs, onWaiting }: OpenStoreOptions = {},
): Promise<OpenedStore> => {
  if (settings.kind === 'sqlite') {
    const store = await openSqliteEventStore({ path: settings.path, logger })
    return { store, projections: () => createEmbeddedProjections(store, projectionDefinitions) }
  }
  // The driver is slow to load, so import it only when it is needed.
  const { openEventStoreDb } = await import('#store/eventstoredb')
  const { store, projections, rewritten } = await openEventStoreDb({ ...settings, logger, retryForMs, onWaiting })
  return {
    store,
    projections: (projectionsLogger) => {
      const serverProjections = projections(projectionDefinitions, { check: validateProjection, logger: projectionsLogger })
      const embedded = createEmbeddedProjections(store, projectionDefinitions)
      // The server's projections still show the original content of rewritten events, so rooms with such events are projected in process.
      const getProjections = (stream: string): Projections =>
        rewritten.isIn(`room${stream.slice(stream.indexOf('-'))}`) ? embedded : serverProjections
      return {
        ...serverProjections,
        readEmitted: (stream, options) => getProjections(stream).readEmitted(stream, options),
        readEmittedFor: (stream, events) => getProjections(stream).readEmittedFor(stream, events),
      }
    },
  }
}

/** Opens the event log for a worker thread, when this process already has the store open. Throws the same errors as `openStore`. */
export const openEventLog = async (settings: EventStoreSettings, logger: Logger): Promise<EventLog> =>
  settings.kind === 'sqlite' ? openSqliteEventLog(settings.path) : (await openStore(settings, { logger })).store
