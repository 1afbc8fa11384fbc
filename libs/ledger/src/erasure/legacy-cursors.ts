import { isDeepStrictEqual } from 'node:util'
import { rewriteCursor, maskEventIdsInCursor, type EventStore, type JsonObject, type EventReplacement, type RecordedEvent } from '#store'
import { isOwnEvent } from '../stored-events/own-events.js'

/** The streams in which consumers and webhooks store their cursors. */
const progressStreamPrefixes = ['feedConsumer', 'webhook']
/**
 * Matches the first character of a legacy cursor, which is the base64 form of a string that starts with a hex digit. In base64, a string
 * that starts with 0 to 9 begins with M, N, or O, and one that starts with a to f begins with Y or Z.
 */
const legacyCursorStart = /^[M-OYZ]/

const maskLegacyCursor = (text: string): string =>
  (legacyCursorStart.test(text) ? rewriteCursor(text, maskEventIdsInCursor) : undefined) ?? text

const maskLegacyCursors = (data: JsonObject): JsonObject =>
  JSON.parse(JSON.stringify(data), (_, value: unknown) => (typeof value === 'string' ? maskLegacyCursor(value) : value)) as JsonObject

export const hasLegacyCursor = ({ stream, data }: RecordedEvent): boolean =>
  progressStreamPrefixes.some((prefix) => stream.startsWith(prefix)) && !isDeepStrictEqual(maskLegacyCursors(data), data)

/**
 * Finds stored cursors from earlier releases and computes their replacements. These cursors contain parts of event IDs, which could be
 * used to guess the erased content.
 * @param position events at or after this position are left unchanged
 * @throws StoreUnavailableError
 */
export const planLegacyCursorRewrites = async (store: EventStore, position: bigint): Promise<readonly EventReplacement[]> => {
  const changes: EventReplacement[] = []
  for await (const before of store.raw.readAll({ prefixes: progressStreamPrefixes })) {
    if (before.position >= position) {
      break
    }
    if (isOwnEvent(before) && hasLegacyCursor(before)) {
      changes.push({ before, after: { ...before, data: maskLegacyCursors(before.data) } })
    }
  }
  return changes
}
