import type { ResolvedEvent } from '@eventstore/db-client'
import type { JsonObject, RecordedEvent } from '#store'

/** System streams contain the server's own events and stream metadata. The event store hides them. */
export const isSystemStream = (stream: string): boolean => stream.startsWith('$')

/** A tombstone is the event that the server appends to a permanently deleted stream. It has the maximum possible revision. */
export const isTombstone = ({ event }: ResolvedEvent): boolean => event?.type === '$streamDeleted'

/** Returns the name of the stream that holds a stream's settings, such as its ACL and limits. */
export const toMetadataStream = (stream: string): string => `$$${stream}`

/** Returns the stream that a metadata stream belongs to, or undefined for any other stream. */
export const parseMetadataStream = (stream: string): string | undefined => (stream.startsWith('$$') ? stream.slice(2) : undefined)

/** Returns undefined for a system event, a tombstone, or a link whose target no longer exists. */
export const toRecordedEvent = (resolved: ResolvedEvent): RecordedEvent | undefined => {
  const { event } = resolved
  if (!event || isSystemStream(event.streamId) || isTombstone(resolved)) {
    return undefined
  }
  return {
    id: event.id,
    type: event.type,
    data: toJsonObject(event.data),
    metadata: toJsonObject(event.metadata),
    stream: event.streamId,
    // The conversion is safe, because a stream never comes close to 2^53 events.
    revision: Number(event.revision),
    // The commit and prepare positions differ only in explicit transactions, which the gRPC API does not support.
    position: event.position?.commit ?? -1n,
  }
}

/** Other programs may write events that are not JSON. Such an event keeps its revision and position, but is returned with an empty body. */
const toJsonObject = (value: unknown): JsonObject =>
  typeof value === 'object' && value !== null && !(value instanceof Uint8Array) ? (value as JsonObject) : {}
