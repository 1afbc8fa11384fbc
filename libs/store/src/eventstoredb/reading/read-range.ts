import type { RecordedEvent } from '#store'
import type { EsdbConnection } from '../client/connection.js'
import { readLogFiltered, type LogRange } from './filtered-read.js'
import { toRecordedEvent } from './recorded-event.js'
import { withRetry } from '../client/retry.js'
import { createScanTimeout } from './scan-timeout.js'

/**
 * After the last requested event, the server scans on until it finds another match, and only then ends the call. The call is canceled if
 * that takes this long. Canceling every call at once could exceed the rate of resets that an HTTP/2 server accepts.
 */
const endOfCallTimeoutMs = 50

interface ReadTimeouts {
  /** How long to retry while the server is unavailable. */
  readonly retryForMs: number
  /** A read is canceled and restarted if the server sends nothing for this long. */
  readonly idleTimeoutMs: number
  /** Whether a long scan gets more time while the server is responding. Default: true. */
  readonly waitsForScans?: boolean
}

/**
 * Reads a small range of the log. Returns fewer events than the limit only at the end of the log. The server counts tombstones (markers of
 * deleted streams) toward the limit, so if too few events are returned, the read is repeated with a larger limit.
 */
export const readLogRange = async (
  connection: EsdbConnection,
  { retryForMs, idleTimeoutMs, waitsForScans = true }: ReadTimeouts,
  range: LogRange & { readonly limit: number },
): Promise<RecordedEvent[]> => {
  const scan = createScanTimeout(connection, idleTimeoutMs)
  const readOnce = async (limit: number): Promise<(RecordedEvent | undefined)[]> => {
    const call = readLogFiltered(connection, { ...range, limit })
    const received: (RecordedEvent | undefined)[] = []
    using cleanup = new DisposableStack()
    for await (const message of scan.iterate(() => call)) {
      received.push(toRecordedEvent(message))
      if (received.length === limit) {
        cleanup.adopt(
          setTimeout(() => void call.cancel(), endOfCallTimeoutMs),
          clearTimeout,
        )
      }
    }
    return received
  }
  const read = (limit: number): Promise<(RecordedEvent | undefined)[]> =>
    readOnce(limit).catch((error: Error) => (waitsForScans && scan.extendAfter(error) ? read(limit) : Promise.reject(error)))
  for (let { limit } = range; ; limit *= 4) {
    const received = await withRetry(connection, retryForMs, () => read(limit))
    const events = received.filter((event) => event !== undefined)
    if (events.length >= range.limit || received.length < limit) {
      return events.slice(0, range.limit)
    }
  }
}
