import { START, type BaseOptions, type EventStoreDBClient, type ResolvedEvent } from '@eventstore/db-client'
import type { EsdbConnection } from '../connection.js'
import { iterateCall, type CancelableCall } from '../iterate-call.js'
import { withRetry } from '../retry.js'
import type { ProjectionRecord } from './plan.js'
import { rethrowProjectionError } from './errors.js'

/** Milliseconds for one try to read. */
const deadline = 3_000
/** The same for a question about a projection: one that comes while the server is starting them is never answered, a later one is. */
const statusDeadline = 1_500
/** The same for a change: its answer may never come, and is then looked for elsewhere. */
const changeDeadline = 2_000

/**
 * The server's management of projections. Reads are retried while the server is unavailable, and only then.
 * @param patience milliseconds for which a server that is unavailable is asked again
 */
export const createProjectionAdminClient = (connection: EsdbConnection, patience: number) => {
  const { closing } = connection
  const call = <T>(work: (client: EventStoreDBClient) => Promise<T>): Promise<T> =>
    withRetry(connection, patience, () => work(connection.client).catch(rethrowProjectionError))

  /** Tried once: the records show the result. */
  const change = async (work: (client: EventStoreDBClient, options: BaseOptions) => Promise<void>): Promise<void> => {
    const { client } = connection
    await goToLeader(client, changeDeadline)
      .then(() => work(client, { deadline: changeDeadline }))
      .catch(rethrowProjectionError)
  }

  const drained = (open: () => CancelableCall, silence = deadline) => iterateCall<ResolvedEvent>(open, closing, silence)
  const read = (stream: string): Promise<ResolvedEvent[]> =>
    call((client) => Array.fromAsync(drained(() => client.readStream(stream, { fromRevision: START }))))

  /**
   * Only the leader of a cluster manages projections. A follower leaves such a call without an answer, even when it requires
   * the leader. A read that requires it is answered with the leader's address, to which the client then moves.
   *
   * @param silence milliseconds to wait for an answer
   * @throws NotLeaderError this call met a follower; the next one meets the leader
   */
  const goToLeader = async (client: EventStoreDBClient, silence: number): Promise<void> => {
    const open = () => client.readStream('$projections-$all', { maxCount: 1, requiresLeader: true })
    for await (const _ of drained(open, silence)) {
      return
    }
  }

  return {
    create: (name: string, text: string, emitEnabled: boolean) =>
      change((client, options) => client.createProjection(name, text, { ...options, emitEnabled })),
    update: (name: string, text: string, emitEnabled: boolean) =>
      change((client, options) => client.updateProjection(name, text, { ...options, emitEnabled })),
    reset: (name: string) => change((client, options) => client.resetProjection(name, options)),
    enable: (name: string) => change((client, options) => client.enableProjection(name, options)),
    disable: (name: string) => change((client, options) => client.disableProjection(name, options)),
    /** @throws ProjectionsRefused `Broken` for a text that does not compile */
    status: (name: string) =>
      call(async (client) => {
        await goToLeader(client, deadline)
        return client.getProjectionStatus(name, { deadline: statusDeadline })
      }),
    /** The server's records of a projection, oldest first; empty for an unknown one. */
    records: async (name: string): Promise<ProjectionRecord[]> =>
      (await read(`$projections-${name}`))
        .filter(({ event }) => event?.type === '$ProjectionUpdated')
        .map(({ event }) => toRecord(event!.data)),
    /** The number under which the server knows a projection; it stands in all that it emits. */
    idOf: async (name: string): Promise<number | undefined> => {
      const all = await read('$projections-$all')
      const found = all.findLast(({ event }) => event?.type === '$ProjectionCreated' && textOf(event.data) === name)
      return found?.event && Number(found.event.revision)
    },
  }
}
export type ProjectionAdminClient = ReturnType<typeof createProjectionAdminClient>

/** Fields that are false or absent are not written. */
const toRecord = (data: unknown): ProjectionRecord => {
  const { query = '', epoch = -1, enabled = false, emitEnabled = false, deleted = false } = data as Partial<ProjectionRecord>
  return { query, epoch, enabled, emitEnabled, deleted }
}

const textOf = (data: unknown): string => (data instanceof Uint8Array ? Buffer.from(data).toString('utf8') : String(data))
