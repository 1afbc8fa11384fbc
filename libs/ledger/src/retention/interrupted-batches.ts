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

export interface Instances {
  readonly ownId: string
  /** Returns the IDs of the instances whose last report is recent. */
  readonly listReporting: () => Promise<readonly string[]>
}

/** Another instance's batch that has emptied nothing counts as abandoned after this long. */
const maxIdleBatchAgeMs = 5 * 60_000

/**
 * Selects the batches that another instance may still be running, because they are recent and that instance is reporting.
 * @param batches Batches that this process has not begun.
 * @param instances Undefined for a command, which must assume that any instance is running.
 * @throws StoreUnavailableError
 */
export const selectBatchesOfOthers = async (
  log: EventLog,
  batches: readonly PendingBatch[],
  now: number,
  instances: Instances | undefined,
): Promise<readonly PendingBatch[]> => {
  const recent = log.isShared ? batches.filter(({ requestedAt }) => Math.abs(now - Date.parse(requestedAt)) < maxIdleBatchAgeMs) : []
  if (recent.length === 0 || !instances) {
    return recent
  }
  const others = (await instances.listReporting()).filter((id) => id !== instances.ownId)
  return recent.filter(({ instance }) => (instance === undefined ? others.length > 0 : others.includes(instance)))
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
