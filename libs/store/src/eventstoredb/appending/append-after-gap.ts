import { randomUUID } from 'node:crypto'
import type { RawEventStore, ExpectedRevision, LogBatch, RecordedEvent } from '#store'
import type { EsdbConnection } from '../client/connection.js'
import { withRetry } from '../client/retry.js'

const placeholderEventType = 'RevisionSkipped'
const placeholdersPerAppend = 1_000

const toExpectedRevision = (lastRevision: number): ExpectedRevision => (lastRevision < 0 ? 'noStream' : lastRevision)

/**
 * Implements `EventStore.appendAfterGap`. The server cannot skip revisions, so placeholder events fill the skipped ones. The stream is
 * truncated, which hides the placeholders from stream reads and lets the next scavenge remove them. Until then, the adapter filters them
 * out of log reads.
 */
export const createRevisionGapAppender =
  (connection: EsdbConnection, append: RawEventStore['append'], retryForMs: number): RawEventStore['appendAfterGap'] =>
  async (stream, events, lastRevision, firstRevision) => {
    if (firstRevision > lastRevision + 1) {
      await withRetry(connection, retryForMs, () => connection.client.setStreamMetadata(stream, { truncateBefore: firstRevision }))
    }
    for (let head = lastRevision; head < firstRevision - 1;) {
      const length = Math.min(placeholdersPerAppend, firstRevision - 1 - head)
      const placeholders = Array.from({ length }, () => ({ id: randomUUID(), type: placeholderEventType, data: {}, metadata: {} }))
      const result = await append(stream, placeholders, toExpectedRevision(head))
      if (!result.ok) {
        return result
      }
      head = result.revision
    }
    return append(stream, events, firstRevision - 1)
  }

export const isRealEvent = ({ type }: RecordedEvent): boolean => type !== placeholderEventType

export async function* skipPlaceholdersInBatches(batches: AsyncIterable<LogBatch>): AsyncGenerator<LogBatch> {
  for await (const batch of batches) {
    yield batch.events.every(isRealEvent) ? batch : { ...batch, events: batch.events.filter(isRealEvent) }
  }
}
