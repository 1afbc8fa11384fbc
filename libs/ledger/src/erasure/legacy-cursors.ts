import { isDeepStrictEqual } from 'node:util'
import { rewriteCursor, maskEventIdsInCursor, type EventStore, type JsonObject, type EventReplacement } from '#store'

/** Streams in which consumers and webhooks keep their places. */
const prefixes = ['feedConsumer', 'webhook']
/** First letters of hexadecimal text in base64. */
const mayHoldIds = /^[M-OYZ]/

const inText = (text: string): string => (mayHoldIds.test(text) ? rewriteCursor(text, maskEventIdsInCursor) : undefined) ?? text

/**
 * Finds kept cursors of earlier releases. They hold parts of event ids, which lead to the erased content by trial.
 * @param position later events are left as they are
 * @throws StoreUnavailable
 */
export const planLegacyCursorRewrites = async (store: EventStore, position: bigint): Promise<readonly EventReplacement[]> => {
  const changes: EventReplacement[] = []
  for await (const before of store.readAll({ prefixes })) {
    if (before.position >= position) {
      break
    }
    const data = JSON.parse(JSON.stringify(before.data), (_, value: unknown) =>
      typeof value === 'string' ? inText(value) : value,
    ) as JsonObject
    if (!isDeepStrictEqual(data, before.data)) {
      changes.push({ before, after: { ...before, data } })
    }
  }
  return changes
}
