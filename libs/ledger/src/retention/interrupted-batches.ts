import { type EventLog } from '#store'
import type { PendingBatch } from '../rewrite/journal-entries.js'
import { callbackStreams, erasuresStream, expiredRoomStreamPrefix } from '../common/streams.js'
import { getErasureId, getRedactedEventHashes } from '../rewrite/erasure-recorder.js'

export interface InterruptedBatch {
  readonly batch: PendingBatch
  /** The events that the batch has emptied so far. */
  readonly emptied: { readonly stream: string; readonly revision: number }[]
  /** The number of those events that have a record in the `erasures` stream. */
  recordedCount: number
}

/**
 * Finds out how far some retention batches have come, with one search of the log for all of them.
 * @throws StoreUnavailableError
 */
export const inspectBatches = async (log: EventLog, batches: readonly PendingBatch[]): Promise<readonly InterruptedBatch[]> => {
  if (batches.length === 0) {
    return []
  }
  const byId = new Map<unknown, InterruptedBatch>(batches.map((batch) => [batch.erasureId, { batch, emptied: [], recordedCount: 0 }]))
  for await (const event of log.raw.readAll({ prefixes: [expiredRoomStreamPrefix, ...callbackStreams] })) {
    byId.get(getErasureId(event))?.emptied.push({ stream: event.stream, revision: event.revision })
  }
  for await (const record of log.readStream(erasuresStream)) {
    const interrupted = byId.get(record.data['erasureId'])
    if (interrupted) {
      interrupted.recordedCount += getRedactedEventHashes(record).length
    }
  }
  return [...byId.values()]
}
