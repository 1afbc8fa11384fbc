import { isAuditedStream } from '#audit'
import { readStreamFromLog, StreamAccessDeniedError, type EventLog, type RecordedEvent } from '#store'
import { bookkeepingStreams, merkleTreeStreams } from '../streams.js'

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

/**
 * Reads the ledger's events in a stream, including events that were deleted, truncated, or protected by an ACL on EventStoreDB. The server
 * hides such events from stream reads, but keeps them in its log until a scavenge. Exports, the feed, and `migrate` can therefore still
 * deliver them.
 * @throws StoreUnavailableError
 */
export const readWholeStream = async (store: EventLog, stream: string): Promise<RecordedEvent[]> => {
  const visibleEvents = await Array.fromAsync(store.readStream(stream)).catch((error: unknown) => {
    if (!(error instanceof StreamAccessDeniedError)) {
      throw error
    }
    return []
  })
  const canHideEvents = store.isDeleted !== undefined
  const hasEveryRevision = visibleEvents.at(-1)?.revision === visibleEvents.length - 1
  if (!canHideEvents || hasEveryRevision) {
    return visibleEvents.filter(isOwnEvent)
  }
  return (await Array.fromAsync(readStreamFromLog(store, stream))).filter(isOwnEvent)
}
