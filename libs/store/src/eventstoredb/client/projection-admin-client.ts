import { START, type BaseOptions, type EventStoreDBClient, type ResolvedEvent } from '@eventstore/db-client'
import { Deadline } from '#async'
import { StoreUnavailableError } from '#store'
import type { EsdbConnection } from './connection.js'
import { iterateStreamingCall } from './iterate-call.js'
import { createJitteredBackoff, withRetry } from './retry.js'
import { ProjectionRequestRejectedError, rethrowProjectionError } from './projection-errors.js'

/** A snapshot of a projection's definition, read from a `$ProjectionUpdated` event in the server's `$projections-{name}` stream. */
export interface ProjectionRecord {
  readonly query: string
  /** Changes each time the projection is reset. It is -1 before the first reset. */
  readonly epoch: number
  readonly enabled: boolean
  readonly emitEnabled: boolean
  readonly deleted: boolean
}

const readTimeoutMs = 3_000
/** The server drops status requests that arrive while it is starting its projections, so time out quickly and retry. */
const statusTimeoutMs = 1_500
/**
 * The timeout for requests that modify a projection. The server sometimes does not respond to these requests. After a timeout, the caller
 * reads the projection's stored definition to find out whether the change was applied.
 */
const changeTimeoutMs = 2_000
const stopTimeoutMs = 5_000

/**
 * Wraps the server's projection management API. Reads are retried only while the server is unavailable. Changes are not retried.
 *
 * @param retryForMs How long to retry a read.
 * @param namePrefix Is added to every name, except those of system projections.
 */
export const createProjectionAdminClient = (connection: EsdbConnection, retryForMs: number, namePrefix = '') => {
  const { closing } = connection
  const toServerName = (name: string): string => (name.startsWith('$') ? name : namePrefix + name)
  const sendQuery = <T>(request: (client: EventStoreDBClient) => Promise<T>): Promise<T> =>
    withRetry(connection, retryForMs, () => request(connection.client).catch(rethrowProjectionError))

  /** Sends a change request without retrying. If the outcome is unknown, the caller can check the projection's stored definition. */
  const sendChange = async (request: (client: EventStoreDBClient, options: BaseOptions) => Promise<void>): Promise<void> => {
    const { client } = connection
    await connectToLeader(client, changeTimeoutMs)
      .then(() => request(client, { deadline: changeTimeoutMs }))
      .catch(rethrowProjectionError)
  }

  const readSystemStream = (stream: string): Promise<ResolvedEvent[]> =>
    sendQuery(() =>
      Array.fromAsync(
        iterateStreamingCall<ResolvedEvent>(() => connection.readStream(stream, { fromRevision: START }), closing, readTimeoutMs),
      ),
    )

  /**
   * Connects the client to the cluster's leader, which is the only node that manages projections. A follower node never responds to a
   * management call, even one that requires the leader. However, it does redirect reads that require the leader, so this function sends one
   * to trigger the redirect.
   *
   * @throws NotLeaderError if this call reached a follower node. The next call will reach the leader.
   */
  const connectToLeader = async (client: EventStoreDBClient, timeoutMs: number): Promise<void> => {
    const startCall = () => client.readStream('$projections-$all', { maxCount: 1, requiresLeader: true })
    for await (const _ of iterateStreamingCall<ResolvedEvent>(startCall, closing, timeoutMs)) {
      return
    }
  }

  /** @throws ProjectionRequestRejectedError with the reason `Broken`, if the deployed source does not compile */
  const fetchStatus = (name: string) =>
    sendQuery(async (client) => {
      await connectToLeader(client, readTimeoutMs)
      return client.getProjectionStatus(toServerName(name), { deadline: statusTimeoutMs })
    })

  const isStopping = async (name: string): Promise<boolean> => {
    try {
      return /^(Stopping|Aborting)/.test((await fetchStatus(name)).status)
    } catch (error) {
      if (error instanceof ProjectionRequestRejectedError) {
        return false
      }
      throw error
    }
  }

  /** A projection that is enabled while it is stopping can stay in the state `Prepared`, which looks like a start that never ends. */
  const enable = async (name: string): Promise<void> => {
    const deadline = new Deadline(stopTimeoutMs)
    const backoff = createJitteredBackoff(closing)
    while (await isStopping(name)) {
      if (deadline.hasPassed) {
        throw new StoreUnavailableError(`The projection ${name} is still stopping, so it cannot be enabled yet`)
      }
      await backoff.wait()
    }
    await sendChange((client, options) => client.enableProjection(toServerName(name), options))
  }

  return {
    create: (name: string, query: string, emitEnabled: boolean) =>
      sendChange((client, options) => client.createProjection(toServerName(name), query, { ...options, emitEnabled })),
    update: (name: string, query: string, emitEnabled: boolean) =>
      sendChange((client, options) => client.updateProjection(toServerName(name), query, { ...options, emitEnabled })),
    reset: (name: string) => sendChange((client, options) => client.resetProjection(toServerName(name), options)),
    enable,
    disable: (name: string) => sendChange((client, options) => client.disableProjection(toServerName(name), options)),
    restartAll: () => sendChange((client, options) => client.restartSubsystem(options)),
    isStopping,
    status: fetchStatus,
    /** Returns the history of a projection's definition on the server, oldest first. The list is empty for an unknown projection. */
    records: async (name: string): Promise<ProjectionRecord[]> => {
      const events = await readSystemStream(`$projections-${toServerName(name)}`)
      return events.filter(({ event }) => event?.type === '$ProjectionUpdated').map(({ event }) => toProjectionRecord(event!.data))
    },
    /** Returns the server's numeric ID of a projection, which appears in the metadata of every event that the projection emits. */
    findId: async (name: string): Promise<number | undefined> => {
      const events = await readSystemStream('$projections-$all')
      const creation = events.findLast(({ event }) => event?.type === '$ProjectionCreated' && decodeText(event.data) === toServerName(name))
      return creation?.event && Number(creation.event.revision)
    },
  }
}
export type ProjectionAdminClient = ReturnType<typeof createProjectionAdminClient>

/** Parses a stored projection definition. The server omits fields that are false or unset. */
const toProjectionRecord = (data: unknown): ProjectionRecord => {
  const { query = '', epoch = -1, enabled = false, emitEnabled = false, deleted = false } = data as Partial<ProjectionRecord>
  return { query, epoch, enabled, emitEnabled, deleted }
}

const decodeText = (data: unknown): string => (data instanceof Uint8Array ? Buffer.from(data).toString('utf8') : String(data))
