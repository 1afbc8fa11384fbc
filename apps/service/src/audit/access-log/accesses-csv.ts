import { writeCsvTable, type CsvColumns, type CsvOptions } from '#formats'
import type { AccessLogEntry } from '#ledger'

const columns: CsvColumns<AccessLogEntry> = {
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
  byName: ({ by }) => by.name,
}

/** Yields a header and then one CSV row (RFC 4180) per access log entry, up to `limit` rows. */
export async function* accessLogToCsv(
  accesses: AsyncIterable<AccessLogEntry>,
  limit = Infinity,
  options?: CsvOptions,
): AsyncGenerator<string> {
  let rowCount = 0
  for await (const line of writeCsvTable(columns, accesses, options)) {
    yield line
    if (rowCount === limit) {
      return
    }
    rowCount += 1
  }
}
