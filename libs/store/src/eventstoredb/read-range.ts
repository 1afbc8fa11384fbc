import type { ResolvedEvent } from '@eventstore/db-client'
import type { RecordedEvent } from '#store'
import type { Connection } from './connection.js'
import { drain } from './drain.js'
import { readLogFiltered, type LogRange } from './filtered-read.js'
import { toRecorded } from './recorded.js'
import { insist } from './retry.js'

/**
 * Reads a few events of the log: fewer than the limit only where there are no more. The server counts marks of deletion against the
 * limit, so a reading that they have cut short is repeated with a larger one.
 * @param patience milliseconds for which a server that is unavailable is asked again
 * @param silence milliseconds without an answer after which a read is broken off and begun again
 */
export const readRange = async (
  connection: Connection,
  { patience, silence }: { readonly patience: number; readonly silence: number },
  range: LogRange & { readonly limit: number },
): Promise<RecordedEvent[]> => {
  for (let { limit } = range; ; limit *= 4) {
    const open = () => readLogFiltered(connection.client, { ...range, limit })
    const read = await insist(connection, patience, () =>
      Array.fromAsync(drain<ResolvedEvent>(open, connection.closing, silence), toRecorded),
    )
    const events = read.filter((event) => event !== undefined)
    if (events.length >= range.limit || read.length < limit) return events.slice(0, range.limit)
  }
}
