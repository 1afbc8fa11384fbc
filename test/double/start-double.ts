import { randomUUID } from 'node:crypto'
import { Server, ServerCredentials } from '@grpc/grpc-js'
import { disableGrpcSniForIpAddresses } from '../../libs/store/src/eventstoredb/client/server-name.js'
import type { Backend, ProjectionsMode } from './backend.js'
import { createBackend } from './backend.js'
import type { CallCounts } from './call-counter.js'
import { createCallCounter } from './call-counter.js'
import { createCertificate, type Certificate } from './certificate.js'
import type { Faults } from './faults.js'
import { createFaults } from './faults.js'
import { createListener } from './listener.js'
import type { InMemoryLog } from './log/log.js'
import { scavenge } from './log/scavenge.js'
import { projectionsService } from './projections/service.js'
import type { Users } from './services/access.js'
import { createAccessControl } from './services/access.js'
import { append } from './services/append.js'
import { batchAppend } from './services/batch-append.js'
import { deleteStream, tombstone } from './services/delete.js'
import { gossipService, listMethodPaths, serverFeatures } from './services/features.js'
import type { StreamsImplementation } from './services/implementations.js'
import { createSlowConsumerFailure } from './services/live.js'
import type { ClusterMember, ServerNode } from './services/node.js'
import { read } from './services/read.js'
import { failures } from './wire/failures.js'
import { GossipService, ProjectionsService, ServerFeaturesService, StreamsService } from './wire/generated.js'

export interface DoubleOptions {
  /** Defaults to any free port. */
  readonly port?: number
  /** The backend that the doubles of a cluster share. By default, the double creates its own. */
  readonly backend?: Backend
  /** Defaults to `all`. Ignored if `backend` is set. */
  readonly projections?: ProjectionsMode
  /** By default, there are no users and every call is allowed. */
  readonly users?: Users
  /** The number of events that can queue up for a live subscriber before it is dropped. Defaults to 64, twice the server's 32. */
  readonly liveBuffer?: number
  /** Returns all cluster members, including this double. By default, the double is the only member and the leader. */
  readonly members?: () => readonly ClusterMember[]
  /** Defaults to false, as on a server in insecure mode. Clients send passwords only over TLS. */
  readonly tls?: boolean
  /** The TLS certificate. By default, a valid one is generated. */
  readonly certificate?: Certificate
}

/** An in-memory fake of an EventStoreDB server. It is for tests only, and is neither durable nor secure. */
export interface Double {
  /** The connection string. With TLS, it includes the CA file to trust. */
  readonly url: string
  /** Returns the connection string with a user's credentials. */
  urlAs(user: string, password: string): string
  readonly port: number
  readonly id: string
  readonly log: InMemoryLog
  readonly faults: Faults
  readonly calls: CallCounts
  /** The number of records that reads of the whole log have scanned, including records that a filter excluded. */
  readonly scannedRecordCount: number
  /** Returns how many times a stream of the category was read. */
  countStreamReads(category: string): number
  /** Ends all live subscriptions with the error that the server sends to slow subscribers. */
  dropSubscriptions(): void
  /** Destroys every connection. New connections are still accepted. */
  cutConnections(): void
  /**
   * Stops listening but keeps the log. With `graceful`, live subscribers are notified first, as in an orderly server shutdown.
   * The connections are then destroyed when `subscribersNotified` resolves, or after 20 ms by default.
   */
  stop(options?: { readonly graceful?: boolean; readonly subscribersNotified?: Promise<unknown> }): Promise<void>
  /** Removes deleted, truncated, and expired events from the log, as `POST /admin/scavenge` does. */
  scavenge(): void
  /** Makes this node fall behind its cluster. Returns a function that lets it catch up. */
  stopReplicating(): () => void
  /** Takes a backup. Returns a function that stops the double, restores the backup, and starts it again. */
  backUp(): () => Promise<void>
  /**
   * Restarts on the same port. Unless `forgetIds` is false, the cache of event IDs is cleared, as on a restarted server.
   *
   * A server with users denies every stream to those outside `$admins` until it has loaded its access policy. The double measures that
   * moment in calls instead of time: it denies the first `startupDenials` calls, 10 by default, unless `finishStarting` is called earlier.
   */
  start(options?: { readonly forgetIds?: boolean; readonly startupDenials?: number }): Promise<void>
  finishStarting(): void
  /** The number of calls that were denied because the double was starting. */
  readonly startupDenialCount: number
  close(): Promise<void>
}

/**
 * @example
 * const double = await startDouble()
 * const store = await openEsdbStoreWithoutProjections({ connectionString: double.url })
 */
export const startDouble = async (options: DoubleOptions = {}): Promise<Double> => {
  const { port = 0, users, liveBuffer = 64, tls = false } = options
  const backend = options.backend ?? createBackend(options.projections)
  const { log, manager } = backend
  const id = randomUUID()
  const faults = createFaults()
  const server = new Server({ 'grpc.max_receive_message_length': -1 })
  const certificate = tls ? (options.certificate ?? (await createCertificate())) : undefined
  const credentials = certificate
    ? ServerCredentials.createSsl(null, [{ cert_chain: certificate.cert, private_key: certificate.key }])
    : ServerCredentials.createInsecure()
  const injector = server.createConnectionInjector(credentials)
  const listener = createListener(port, (socket) => injector.injectConnection(socket))
  const listSingleMember = (): readonly ClusterMember[] => [
    { id, host: '127.0.0.1', port: listener.port, isLeader: true, isAlive: true, isSelf: true },
  ]
  const node: ServerNode = {
    get log() {
      return node.staleLog ?? log
    },
    faults,
    access: createAccessControl(log, users),
    members: options.members ?? listSingleMember,
    liveBuffer,
    live: new Set(),
    scannedRecordCount: 0,
    streamReads: new Map(),
    destroyConnection: (peer) => listener.destroyConnection(peer),
  }
  const calls = createCallCounter()
  const streams: StreamsImplementation = {
    read: calls.wrap('read', read(node)),
    append: calls.wrap('append', append(node)),
    batchAppend: calls.wrap('batchAppend', batchAppend(node)),
    delete: calls.wrap('delete', deleteStream(node)),
    tombstone: calls.wrap('tombstone', tombstone(node)),
  }
  server.addService(StreamsService, streams)
  server.addService(GossipService, gossipService(node))
  if (manager) {
    server.addService(ProjectionsService, projectionsService(node, manager))
  }
  const services = [StreamsService, GossipService, ServerFeaturesService, ...(manager ? [ProjectionsService] : [])]
  server.addService(ServerFeaturesService, serverFeatures(node, listMethodPaths(...services)))
  await listener.open()

  const endSubscriptions = (failure: ReturnType<typeof createSlowConsumerFailure>) => {
    for (const endSubscription of node.live) {
      endSubscription(failure)
    }
  }
  if (tls) {
    // The URL has an IP address. Without this, a test that uses the EventStoreDB client directly could not open a TLS connection to it.
    disableGrpcSniForIpAddresses()
  }
  const buildUrl = (login: string) =>
    `esdb://${login}127.0.0.1:${listener.port}?tls=${tls}${certificate ? `&tlsCAFile=${certificate.caFile}` : ''}`
  return {
    url: buildUrl(''),
    urlAs: (user, password) => buildUrl(`${encodeURIComponent(user)}:${encodeURIComponent(password)}@`),
    port: listener.port,
    id,
    log,
    faults,
    calls,
    countStreamReads: (category) => node.streamReads.get(category) ?? 0,
    get scannedRecordCount() {
      return node.scannedRecordCount
    },
    dropSubscriptions: () => endSubscriptions(createSlowConsumerFailure()),
    cutConnections: () => listener.destroyConnections(),
    stop: async ({ graceful = false, subscribersNotified } = {}) => {
      if (graceful) {
        endSubscriptions(failures.stopping())
        await (subscribersNotified ?? new Promise((resolve) => setTimeout(resolve, 20)))
      }
      await listener.close()
    },
    scavenge: () => scavenge(log),
    stopReplicating: () => {
      node.staleLog = log.copy()
      return () => {
        node.staleLog = undefined
        endSubscriptions(failures.unavailable())
      }
    },
    backUp: () => {
      const count = log.records.length
      const restoreProjections = manager?.save()
      return async () => {
        await listener.close()
        log.truncateTo(count)
        restoreProjections?.()
        await listener.open()
      }
    },
    start: async ({ forgetIds = true, startupDenials = 10 } = {}) => {
      if (forgetIds) {
        log.forgetIds()
      }
      node.access.unloadPolicy(startupDenials)
      await listener.open()
    },
    finishStarting: () => node.access.unloadPolicy(0),
    get startupDenialCount() {
      return node.access.startupDenialCount
    },
    close: async () => {
      if (!options.backend) {
        backend.close()
      }
      await listener.close()
      injector.destroy()
      server.forceShutdown()
      certificate?.remove()
    },
  }
}
