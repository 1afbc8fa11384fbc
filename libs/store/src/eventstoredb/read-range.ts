import type { ResolvedEvent } from '@eventstore/db-client'
import type { RecordedEvent } from '#store'
import type { EsdbConnection } from './connection.js'
import { iterateCall } from './iterate-call.js'
import { readLogFiltered, type LogRange } from './filtered-read.js'
import { toRecordedEvent } from './recorded-event.js'
import { withRetry } from './retry.js'

/**
 * Reads a few events of the log: fewer than the limit only where there are no more. The server counts marks of deletion against the
 * limit, so a reading that they have cut short is repeated with a larger one.
 * @param patience milliseconds for which a server that is unavailable is asked again
 * @param silence milliseconds without an answer after which a read is broken off and begun again
 */
export const readLogRange = async (
  connection: EsdbConnection,
  { patience, silence }: { readonly patience: number; readonly silence: number },
  range: LogRange & { readonly limit: number },
): Promise<RecordedEvent[]> => {
  for (let { limit } = range; ; limit *= 4) {
    const open = () => readLogFiltered(connection.client, { ...range, limit })
    const read = await withRetry(connection, patience, () =>
      Array.fromAsync(iterateCall<ResolvedEvent>(open, connection.closing, silence), toRecordedEvent),
    )
    const events = read.filter((event) => event !== undefined)
    if (events.length >= range.limit || read.length < limit) {
      return events.slice(0, range.limit)
    }
  }
}
