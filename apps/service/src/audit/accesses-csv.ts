import { csvRow } from '#formats'
import type { PresentedAccess } from '#ledger'

const columns: Readonly<Record<string, (access: PresentedAccess) => unknown>> = {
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

/** Yields a header and then one RFC 4180 row per access, up to `limit` accesses. */
export async function* writeAccessesCsv(accesses: AsyncIterable<PresentedAccess>, limit = Infinity): AsyncGenerator<string> {
  yield csvRow(Object.keys(columns))
  let rowCount = 0
  for await (const access of accesses) {
    yield csvRow(Object.values(columns).map((readValue) => readValue(access)))
    rowCount += 1
    if (rowCount === limit) {
      return
    }
  }
}
