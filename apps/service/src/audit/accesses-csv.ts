import { formatCsvRow } from '#formats'
import type { AccessLogEntry } from '#ledger'

const columns: Readonly<Record<string, (access: AccessLogEntry) => unknown>> = {
  at: ({ at }) => at,
  by: ({ by }) => by.id,
  byKind: ({ by }) => by.kind,
  onBehalfOf: ({ by }) => by.onBehalfOf,
  call: ({ call }) => call,
  path: ({ path }) => path,
  filter: ({ filter }) => filter,
  status: ({ status }) => status,
  requestId: ({ requestId }) => requestId,
  eventId: ({ eventId }) => eventId,
  cut: ({ cut }) => cut,
}

/** Yields a header and then one CSV row (RFC 4180) per access log entry, up to `limit` rows. */
export async function* accessLogToCsv(accesses: AsyncIterable<AccessLogEntry>, limit = Infinity): AsyncGenerator<string> {
  yield formatCsvRow(Object.keys(columns))
  let rowCount = 0
  for await (const access of accesses) {
    yield formatCsvRow(Object.values(columns).map((readValue) => readValue(access)))
    rowCount += 1
    if (rowCount === limit) {
      return
    }
  }
}
