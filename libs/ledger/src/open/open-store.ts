import type { Logger } from 'pino'
import type { EventLog, EventStore } from '#store'
import { openSqliteEventLog, openSqliteEventStore } from '#store/sqlite'
import type { EventStoreSettings } from '#platform/settings'
import { validateProjection, createEmbeddedProjections, projectionDefinitions, type Projections } from '#store/projections'

export interface OpenedStore {
  readonly store: EventStore
  /**
   * The ledger's projections: run by EventStoreDB where it is the store, by this process otherwise. They end before the store is
   * closed.
   */
  readonly projections: (logger?: Logger) => Projections
}

export interface OpenStoreOptions {
  /** Messages for an operator: for information (warn), or to act on (error); no events, no passwords. */
  readonly logger?: Logger
  /** Milliseconds for which a server that does not answer is asked again. Default 10,000. */
  readonly patience?: number
  /** A server that is not up yet is waited for; called with the reason, now and then. Default: it is refused. */
  readonly waiting?: ((message: string) => void) | undefined
}

/**
 * Opens the store that a setting names; a SQLite file that is not there is made.
 * @throws StoreFileRefused the file is in use, or is no store of ours
 * @throws ConnectionStringRefused
 * @throws StoreUnavailable
 */
export const openStore = async (
  settings: EventStoreSettings,
  { logger, patience, waiting }: OpenStoreOptions = {},
): Promise<OpenedStore> => {
  if (settings.kind === 'sqlite') {
    const store = await openSqliteEventStore({ path: settings.path, logger })
    return { store, projections: () => createEmbeddedProjections(store, projectionDefinitions) }
  }
  // The driver takes a while to load: only where it is needed.
  const { openEventStoreDb } = await import('#store/eventstoredb')
  const { store, projections, rewritten } = await openEventStoreDb({ ...settings, logger, retryForMs: patience, onWaiting: waiting })
  return {
    store,
    projections: (projectionsLogger) => {
      const atServer = projections(projectionDefinitions, { check: validateProjection, logger: projectionsLogger })
      let [here, upTo] = [createEmbeddedProjections(store, projectionDefinitions), rewritten.upTo()]
      // A server's projections show rewritten events as they were: for rooms with such events the texts run here.
      const readEmitted: Projections['readEmitted'] = (stream, options) => {
        if (!rewritten.isIn(`room${stream.slice(stream.indexOf('-'))}`)) {
          return atServer.readEmitted(stream, options)
        }
        // Its cache holds the old events.
        if (upTo !== rewritten.upTo()) {
          ;[here, upTo] = [createEmbeddedProjections(store, projectionDefinitions), rewritten.upTo()]
        }
        return here.readEmitted(stream, options)
      }
      return { ...atServer, readEmitted }
    },
  }
}

/**
 * Opens the log of a store that this process has open already, for another of its threads.
 * @throws as `openStore`
 */
export const openEventLog = async (settings: EventStoreSettings, logger: Logger): Promise<EventLog> =>
  settings.kind === 'sqlite' ? openSqliteEventLog(settings.path) : (await openStore(settings, { logger })).store
