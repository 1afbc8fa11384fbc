import type { ResolvedEvent } from '@eventstore/db-client'
import type { JsonObject, RecordedEvent } from '#store'

/** An event of the server's own, or of a stream's metadata: hidden from the port. */
export const isSystemStream = (stream: string): boolean => stream.startsWith('$')

/** The server's mark at the end of a stream that was deleted for good. Its revision is the greatest number there is. */
export const isTombstone = ({ event }: ResolvedEvent): boolean => event?.type === '$streamDeleted'

/** @returns undefined where the event is the server's own, or a link whose target is gone */
export const toRecordedEvent = (resolved: ResolvedEvent): RecordedEvent | undefined => {
  const { event } = resolved
  if (!event || isSystemStream(event.streamId) || isTombstone(resolved)) {
    return undefined
  }
  return {
    id: event.id,
    type: event.type,
    data: asObject(event.data),
    metadata: asObject(event.metadata),
    stream: event.streamId,
    // A stream never comes near 2^53 events.
    revision: Number(event.revision),
    // The server's position is a pair; without explicit transactions, which gRPC does not know, both halves are the same.
    position: event.position?.commit ?? -1n,
  }
}

/** Other programs may write events that are not JSON: the place is kept, the body is not ours to read. */
const asObject = (value: unknown): JsonObject =>
  typeof value === 'object' && value !== null && !(value instanceof Uint8Array) ? (value as JsonObject) : {}
