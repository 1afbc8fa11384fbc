// A restore writes to EventStoreDB event by event, between two marks. Every function can throw StoreUnavailableError.
import {
  createNonRoomEvent,
  readLastOwnEvent,
  StreamAccessDeniedError,
  UnreadableLedgerError,
  type EventLog,
  type EventStore,
  type RecordedEvent,
} from '#store'
import { readInstanceFile } from '../coverage/instance-file.js'

/** The stream describes one location rather than the ledger, so backups and migrations leave it behind. */
export const restoreProgressStream = 'restoreProgress'

const readLastMark = (log: EventLog): Promise<RecordedEvent | undefined> =>
  readLastOwnEvent(log, restoreProgressStream).catch((error: unknown) => {
    // ACLs that were written for an earlier release do not list this stream.
    if (error instanceof StreamAccessDeniedError) {
      return undefined
    }
    throw error
  })

export const markRestoreBegun = async (store: EventStore): Promise<void> => {
  await store.append(restoreProgressStream, [createNonRoomEvent('LedgerCopyBegun', {}, new Date().toISOString())], 'any')
}

/** @param replacedRuns The ID of each instance's last run in the replaced ledger. */
export const markRestoreFinished = async (store: EventStore, replacedRuns: readonly string[]): Promise<void> => {
  await store.append(restoreProgressStream, [createNonRoomEvent('LedgerCopyFinished', { replacedRuns }, new Date().toISOString())], 'any')
}

export const hasUnfinishedRestore = async (log: EventLog): Promise<boolean> => (await readLastMark(log))?.type === 'LedgerCopyBegun'

/** @throws UnreadableLedgerError */
export const assertRestoreFinished = async (log: EventLog): Promise<void> => {
  if (await hasUnfinishedRestore(log)) {
    throw new UnreadableLedgerError(
      'The ledger is incomplete, because a restore was interrupted or is still running. Run room-ledger restore again',
    )
  }
}

/**
 * Returns true if `room-ledger restore` wrote this ledger after the instance in `dataDir` last used a store. The events that the instance
 * misses are then no surprise: the restore has carried their decisions over, or has paused retention.
 */
export const wasRestoredSinceLastRun = async (log: EventLog, dataDir: string): Promise<boolean> => {
  const mark = await readLastMark(log)
  if (mark?.type !== 'LedgerCopyFinished') {
    return false
  }
  const lastReport = readInstanceFile(dataDir)?.lastReport
  if (!lastReport) {
    return true
  }
  // The run IDs do not depend on any clock, but they are unknown if the replaced ledger was lost.
  const { replacedRuns } = mark.data
  return (
    (Array.isArray(replacedRuns) && replacedRuns.includes(lastReport.id)) ||
    lastReport.until < Date.parse(String(mark.metadata['recordedAt']))
  )
}
