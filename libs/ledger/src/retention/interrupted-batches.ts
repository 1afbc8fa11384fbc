import { isReporting, selectLatestRuns } from '#room'
import { isSharedStore, type EventLog } from '#store'
import { CoverageReader } from '../coverage/coverage-log.js'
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

/** Another instance's batch that has emptied nothing counts as abandoned after this long. */
const maxIdleBatchAgeMs = 5 * 60_000

/**
 * Selects the batches that another instance may still be running, because they are recent and that instance is reporting.
 * @param batches Batches that this process has not begun.
 * @param ownInstance Undefined for a command, which must assume that any instance is running.
 * @throws StoreUnavailableError
 */
export const selectBatchesOfOthers = async (
  log: EventLog,
  batches: readonly PendingBatch[],
  now: number,
  ownInstance: string | undefined,
): Promise<readonly PendingBatch[]> => {
  const recent = isSharedStore(log) ? batches.filter(({ requestedAt }) => Math.abs(now - Date.parse(requestedAt)) < maxIdleBatchAgeMs) : []
  if (recent.length === 0 || ownInstance === undefined) {
    return recent
  }
  const reader = new CoverageReader(log, Date.now)
  await reader.refresh()
  const others = selectLatestRuns(reader.runs).filter((run) => run.instance !== ownInstance && isReporting(run, reader.now()))
  return recent.filter(({ instance }) => others.some((run) => instance === undefined || run.instance === instance))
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
