import type { Logger } from 'pino'
import { StoreUnavailable, type EventStore } from '#store'
import type { ProjectionDefinition, Projections } from '#store/projections'
import { diagnoseCertificates } from './certificate.js'
import { hasUnsentCredentials, openEsdbConnection } from './connection.js'
import { createEsdbEventStore } from './esdb-event-store.js'
import { createEsdbProjections, type EsdbProjectionsOptions } from './projections/esdb-projections.js'
import { isServerStarting } from './client-errors.js'
import { createEsdbReader } from './read.js'
import { createRewritableStore } from './rewriting/rewritable-store.js'

export interface EsdbEventStoreOptions {
  /** `esdb://user:password@host:2113?tls=true`, see the vendor's description of connection strings. */
  readonly connectionString: string
  /** Receives warnings about the connection string, which never include the password. */
  readonly logger?: Logger | undefined
  /** Milliseconds for which a server that is unavailable is asked again, before a call ends with `StoreUnavailable`. Default 10,000. */
  readonly patience?: number
  /** A server that is not up yet is waited for, without end; called with what is wrong, at once and then every minute. Default: it is refused. */
  readonly waiting?: ((message: string) => void) | undefined
}

/** Milliseconds between two words about a server that is waited for. */
const sayEvery = 60_000

/** Milliseconds: what is wrong is to be said within 15 s of the start of a service, loading included. */
const openingPatience = 6_000

/**
 * Opens EventStoreDB for all that one process does with it: one connection, since the client does not stand several. The
 * server is asked for the log's head, so that what is wrong shows now.
 *
 * @throws ConnectionStringRefused
 * @throws StoreUnavailable no server answers and none is waited for, or access is denied
 * @example
 * const { store, projections } = await openEventStoreDb({ connectionString: 'esdb://127.0.0.1:2113?tls=false' })
 * const running = projections(projectionDefinitions, { check: checkDefinition })
 * await running.start()
 */
export const openEventStoreDb = async (options: EsdbEventStoreOptions) => {
  const { connectionString, logger, patience = 10_000, waiting } = options
  const connection = openEsdbConnection(connectionString, logger)
  if (hasUnsentCredentials(connectionString)) {
    logger?.warn('The EventStoreDB connection string has tls=false, so the user and password are not sent')
  }
  let head: bigint | undefined
  let saidAt = -Infinity
  while (head === undefined) {
    try {
      head = await createEsdbReader(connection, Math.min(patience, openingPatience)).head()
    } catch (error) {
      const flaw = error instanceof StoreUnavailable ? await diagnoseCertificates(connectionString) : undefined
      if (!waiting || flaw !== undefined || !isServerStarting(error)) {
        await connection.close()
        throw flaw === undefined ? error : new StoreUnavailable(`EventStoreDB store: no connection. ${flaw}`, { cause: error })
      }
      if (performance.now() - saidAt > sayEvery) {
        waiting((error as Error).message)
        saidAt = performance.now()
      }
    }
  }
  const reader = createEsdbReader(connection, patience)
  const { store, rewritten } = await createRewritableStore(createEsdbEventStore({ connection, reader, retryForMs: patience, head })).catch(
    async (error: unknown) => {
      await connection.close()
      throw error
    },
  )
  return {
    store,
    /** Rewritten events: the server's projections still show the old ones. */
    rewritten,
    /**
     * The projections of that server, over the connection of the store; they end with it.
     * @throws what `check` throws for a text that cannot be sent
     */
    projections: (definitions: readonly ProjectionDefinition[], projectionOptions: EsdbProjectionsOptions): Projections =>
      createEsdbProjections(connection, reader, store, definitions, projectionOptions),
  }
}

/** Opens the store alone. @throws as `openEventStoreDb` */
export const openEsdbEventStore = async (options: EsdbEventStoreOptions): Promise<EventStore> => (await openEventStoreDb(options)).store
