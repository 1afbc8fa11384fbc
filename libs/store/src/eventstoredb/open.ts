import type { Logger } from 'pino'
import { StoreUnavailableError, type RawEventLog, type RawEventStore } from '#store'
import type { ProjectionDefinition, ServerProjections } from '#store/projections'
import { diagnoseCertificates } from './client/certificate.js'
import { hasCredentialsWithoutTls, openEsdbConnection, withoutGuard, type EsdbConnection } from './client/connection.js'
import { createEsdbEventStore } from './esdb-event-store.js'
import { createEsdbProjections, type EsdbProjectionsOptions } from './projections/esdb-projections.js'
import { AllStreamsDeniedError, isHostUnresolved, isServerStarting, isTransient } from './client/client-errors.js'
import { withStreamPrefix } from './prefixed-store.js'
import { withReadAfterConflict } from './read-after-conflict.js'
import { createEsdbReader } from './reading/read.js'
import { overlayStream } from './rewriting/overlay-loader.js'
import { createRewritableStore } from './rewriting/rewritable-store.js'
import { withCompleteStateStreams } from './state-streams.js'

export interface EsdbEventStoreOptions {
  /** For example, `esdb://user:password@host:2113?tls=true`. See the EventStoreDB documentation for the options. */
  readonly connectionString: string
  /** If set, the names of all streams and projections on the server begin with this prefix and a dot. */
  readonly prefix?: string | undefined
  /** The streams that must be read completely, even if the server hides some of their events. */
  readonly stateStreams?: readonly string[] | undefined
  /** The file that indexes the rewritten events. Without it, opening the store reads them all into a temporary file. */
  readonly overlayPath?: string | undefined
  /** Receives warnings about the connection string, which never include the password. */
  readonly logger?: Logger | undefined
  /** How long a call is retried while the server is unavailable, before it throws `StoreUnavailableError`. Default: 10,000. */
  readonly retryForMs?: number | undefined
  /**
   * If set, opening the store waits indefinitely for the server to start, instead of failing. This function receives the connection error
   * after the first failure, and then once a minute.
   */
  readonly onWaiting?: ((message: string) => void) | undefined
  /** With `onWaiting`, also waits if the host name does not resolve, which otherwise counts as a wrong setting. */
  readonly waitsForHost?: boolean | undefined
  /** Set it to false to read from any node, such as the last survivor of a cluster. That node may be behind. Default: true. */
  readonly requiresLeader?: boolean | undefined
}

const waitingReportIntervalMs = 60_000

/**
 * How long to retry the first connection. The service must report a connection problem within 15 seconds of launch, and loading its code
 * uses part of that time.
 */
const retryAtStartupForMs = 6_000

/**
 * Opens the event store and the projections over one shared connection, because the client library is unreliable with several clients in
 * one process. It reads the head of the log right away, so that a connection problem shows up at startup.
 *
 * @throws InvalidConnectionStringError
 * @throws StoreUnavailableError if access is denied, or if the server does not respond and `onWaiting` is not set
 * @example
 * const { store, projections } = await openEventStoreDb({ connectionString: 'esdb://127.0.0.1:2113?tls=false' })
 * const running = projections(projectionDefinitions, { check: validateProjection })
 * await running.start()
 */
export const openEventStoreDb = async (options: EsdbEventStoreOptions) => {
  const { connectionString, prefix, stateStreams = [], logger, retryForMs = 10_000, onWaiting, waitsForHost } = options
  const connection = openEsdbConnection(connectionString, logger, options.requiresLeader)
  if (hasCredentialsWithoutTls(connectionString)) {
    logger?.warn('The EventStoreDB connection string has tls=false, so the user and password are not sent')
  }

  let head: bigint | undefined
  let lastReportedAt = -Infinity
  while (head === undefined) {
    try {
      head = await createEsdbReader(connection, Math.min(retryForMs, retryAtStartupForMs)).head()
    } catch (error) {
      const certificateProblem = error instanceof StoreUnavailableError ? await diagnoseCertificates(connectionString) : undefined
      if (certificateProblem !== undefined) {
        await connection.close()
        throw new StoreUnavailableError(`EventStoreDB store: cannot connect. ${certificateProblem}`, { cause: error })
      }
      const mayRecover = isServerStarting(error) || (waitsForHost && isHostUnresolved(error))
      if (!onWaiting || !mayRecover) {
        await connection.close()
        throw error
      }
      if (performance.now() - lastReportedAt > waitingReportIntervalMs) {
        onWaiting((error as Error).message)
        lastReportedAt = performance.now()
      }
    }
  }

  const reader = createEsdbReader(connection, retryForMs)
  const namePrefix = prefix === undefined ? '' : `${prefix}.`
  const signalStream = namePrefix + overlayStream
  const serverStore = withReadAfterConflict(createEsdbEventStore({ connection, reader, retryForMs, head, namePrefix, signalStream }))
  const ledgerStore = withCompleteStateStreams(withStreamPrefix(serverStore, namePrefix), [overlayStream, ...stateStreams])
  const { store, rewritten } = await createRewritableStore(ledgerStore, logger, options.overlayPath).catch(async (error: unknown) => {
    await connection.close()
    throw error
  })
  return {
    store,
    /** Identifies the streams with rewritten events. The server's projections still reflect the original events of those streams. */
    rewritten,
    /**
     * Makes the store unavailable whenever `check` throws `StoreUnavailableError`. See `ServerGuard` for when it runs. The log that it
     * receives does not apply rewrites.
     */
    guardServer: (check: (log: RawEventLog) => Promise<void>): void => enableGuard(connection, namePrefix, check),
    /**
     * Creates the manager for the server's projections. It shares the store's connection, so it stops working when the store is closed.
     *
     * @throws the error from `check` if a projection's source is invalid
     */
    projections: (definitions: readonly ProjectionDefinition[], projectionOptions: EsdbProjectionsOptions): ServerProjections =>
      createEsdbProjections(connection, store, definitions, { ...projectionOptions, namePrefix }),
  }
}

const enableGuard = (connection: EsdbConnection, namePrefix: string, check: (log: RawEventLog) => Promise<void>): void => {
  const unguarded = withoutGuard(connection)
  const reader = createEsdbReader(unguarded, 0)
  const log = withStreamPrefix(createEsdbEventStore({ connection: unguarded, reader, retryForMs: 0, head: -1n }), namePrefix)
  connection.guard.enable(() =>
    check(log).catch((error: unknown) => {
      // The check does not retry. With the client's own error, the call that waits for it retries within its own time limit.
      const cause = error instanceof StoreUnavailableError ? error.cause : undefined
      throw isTransient(cause) || cause instanceof AllStreamsDeniedError ? cause : error
    }),
  )
}

/** Opens only the event store. Throws the same errors as `openEventStoreDb`. */
export const openEsdbStoreWithoutProjections = async (options: EsdbEventStoreOptions): Promise<RawEventStore> =>
  (await openEventStoreDb(options)).store
