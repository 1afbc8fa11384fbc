import type { ResolvedEvent } from '@eventstore/db-client'
import type { RecordedEvent } from '#store'
import type { EsdbConnection } from './connection.js'
import { iterateStreamingCall } from './iterate-call.js'
import { readLogFiltered, type LogRange } from './filtered-read.js'
import { toRecordedEvent } from './recorded-event.js'
import { withRetry } from './retry.js'

interface ReadTimeouts {
  /** How long to retry while the server is unavailable. */
  readonly retryForMs: number
  /** A read is canceled and restarted if the server sends nothing for this long. */
  readonly idleTimeoutMs: number
}

/**
 * Reads a small range of the log. Returns fewer events than the limit only at the end of the log. The server counts tombstones (markers of
 * deleted streams) toward the limit, so if too few events are returned, the read is repeated with a larger limit.
 */
export const readLogRange = async (
  connection: EsdbConnection,
  { retryForMs, idleTimeoutMs }: ReadTimeouts,
  range: LogRange & { readonly limit: number },
): Promise<RecordedEvent[]> => {
  for (let { limit } = range; ; limit *= 4) {
    const startCall = () => readLogFiltered(connection.client, { ...range, limit })
    const received = await withRetry(connection, retryForMs, () =>
      Array.fromAsync(iterateStreamingCall<ResolvedEvent>(startCall, connection.closing, idleTimeoutMs), toRecordedEvent),
    )
    const events = received.filter((event) => event !== undefined)
    if (events.length >= range.limit || received.length < limit) {
      return events.slice(0, range.limit)
    }
  }
}
