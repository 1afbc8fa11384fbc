import type { Logger } from 'pino'
import { StreamAccessDeniedError, type Json } from '#store'
import type { Projections, ProjectionStatus } from './projections.js'

export interface LocalFallbackOptions {
  /** Runs the same projections in this process. */
  readonly local: Pick<Projections, 'readEmittedFor'>
  /** Returns true if the server's entries in an output stream must not be used, because their source events were rewritten. */
  readonly isOutdated: (outputStream: string) => boolean
  /** Returns true if the event is a fact. The projections emit entries only for facts. */
  readonly isFact: (event: { readonly type: string }) => boolean
  readonly logger?: Logger | undefined
}

type SourceEvents = Parameters<Projections['readEmittedFor']>[1]

/** How long to wait before checking whether a missing entry indicates damage. Projections normally lag by a few milliseconds. */
const damageCheckDelayMs = 1_000
/** The maximum number of damaged output streams to report. It limits memory use and log volume. */
const maxReportedStreams = 100

/**
 * Adds a fallback to `readEmittedFor`. If an entry is missing on the server, the projection runs in this process instead, with the same
 * result.
 *
 * If the entry is still missing after the server's projection has caught up, the output stream was deleted or restricted. This problem is
 * logged and shown in the projection's status, because other programs may depend on that stream.
 */
export const withLocalFallback = (server: Projections, { local, isOutdated, isFact, logger }: LocalFallbackOptions): Projections => {
  const damagedStreams = new Map<string, Pick<ProjectionStatus, 'name' | 'epoch'>>()
  /** Until a deployment succeeds, the server may have the entries of an older version. */
  let isDeploying = false
  let damageCheck: NodeJS.Timeout | undefined

  /** Reads the entries for the given facts from the server. Returns undefined if any entry is missing. */
  const readFromServer = async (stream: string, facts: SourceEvents): Promise<readonly Json[] | undefined> => {
    const entries = await server.readEmittedFor(stream, facts).catch((error: unknown) => {
      if (!(error instanceof StreamAccessDeniedError)) {
        throw error
      }
      return []
    })
    const entriesBySource = new Map(entries.map((entry) => [getSourceKey(entry), entry]))
    const matches = facts.map(({ id, revision }) => entriesBySource.get(getSourceKey({ eventId: id, revision })))
    return matches.every((entry) => entry !== undefined) ? matches : undefined
  }

  const checkForDamage = async (stream: string, facts: SourceEvents): Promise<void> => {
    const projection = (await server.status()).find(({ name }) => isOutputOf(name, stream))
    if (projection?.status !== 'Running' || !projection.caughtUp || (await readFromServer(stream, facts))) {
      return
    }
    const { name, epoch } = projection
    damagedStreams.set(stream, { name, epoch })
    logger?.error({ projection: name, stream }, describeDamage(name, [stream]))
  }

  const scheduleDamageCheck = (stream: string, facts: SourceEvents): void => {
    if (damageCheck || damagedStreams.has(stream) || damagedStreams.size >= maxReportedStreams) {
      return
    }
    damageCheck = setTimeout(() => {
      // Ignore errors. The check runs again the next time a read finds a missing entry.
      void checkForDamage(stream, facts)
        .catch(() => undefined)
        .finally(() => (damageCheck = undefined))
    }, damageCheckDelayMs).unref()
  }

  const addDamage = (projection: ProjectionStatus): ProjectionStatus => {
    const streams: string[] = []
    for (const [stream, { name, epoch }] of damagedStreams) {
      if (isOutdated(stream) || (name === projection.name && epoch !== projection.epoch)) {
        damagedStreams.delete(stream)
      } else if (name === projection.name) {
        streams.push(stream)
      }
    }
    return streams.length === 0
      ? projection
      : { ...projection, stateReason: projection.stateReason ?? describeDamage(projection.name, streams) }
  }

  return {
    ...server,
    start: async () => {
      isDeploying = true
      await server.start()
      isDeploying = false
    },
    stop: async () => {
      clearTimeout(damageCheck)
      await server.stop()
    },
    status: async () => (await server.status()).map(addDamage),
    readEmittedFor: async (stream, events) => {
      const facts = events.filter(isFact)
      if (isDeploying || isOutdated(stream)) {
        return local.readEmittedFor(stream, facts)
      }
      const entries = await readFromServer(stream, facts)
      if (entries) {
        return entries
      }
      scheduleDamageCheck(stream, facts)
      return local.readEmittedFor(stream, facts)
    },
  }
}

const getSourceKey = (entry: Json): string => {
  const { eventId, revision } = entry as { readonly eventId: string; readonly revision: number }
  return `${revision} ${eventId}`
}

/** Checks whether a stream is written by the projection. For example, `room-history` writes to `roomHistory-1`. */
const isOutputOf = (projection: string, stream: string): boolean => stream.toLowerCase().startsWith(`${projection.replaceAll('-', '')}-`)

const describeDamage = (projection: string, streams: readonly string[]): string =>
  `Entries are missing from ${streams.join(', ')}. The API is not affected. To restore the entries, remove any limit or ACL from those streams, and run room-ledger projections rebuild ${projection}`
