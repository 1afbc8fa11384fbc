import { isAuditedStream } from '#audit'
import type { RecordedEvent } from '#store'
import { bookkeepingStreams, merkleTreeStreams } from '../common/streams.js'

/** The stream name prefixes that an erasure reads. The store applies this filter, so events in other streams are never transferred. */
export const erasableStreamPrefixes: readonly string[] = [...merkleTreeStreams, ...bookkeepingStreams]

/**
 * Returns true if the event belongs to this service and not to another application on the same EventStoreDB. Stream names such as
 * `webhook-1` are common, so an event outside the Merkle tree must also have the metadata that this service writes.
 */
export const isOwnEvent = ({ stream, metadata }: RecordedEvent): boolean => {
  if (isAuditedStream(merkleTreeStreams, stream)) {
    return true
  }
  return isAuditedStream(bookkeepingStreams, stream) && metadata['schema'] === 1 && typeof metadata['recordedAt'] === 'string'
}
