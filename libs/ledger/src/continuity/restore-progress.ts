// A restore writes to EventStoreDB event by event, between two marks, and marks the ledger that it replaces. Every function can throw
// StoreUnavailableError.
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

/** What replaces a ledger. */
export type Replacement = {
  /** The settings that select the restored ledger, such as `EVENT_STORE_PREFIX=restored1`. They contain no credentials. */
  readonly settings: readonly string[]
  /** False until the restored ledger is complete, so that an interrupted restore can be repeated. */
  readonly isFinal: boolean
}

export const markLedgerReplaced = async (store: EventStore, replacement: Replacement): Promise<void> => {
  await store.append(restoreProgressStream, [createNonRoomEvent('LedgerReplaced', replacement, new Date().toISOString())], 'any')
}

export const readReplacement = async (log: EventLog): Promise<Replacement | undefined> => toReplacement(await readLastMark(log))

const toReplacement = (mark: RecordedEvent | undefined): Replacement | undefined =>
  mark?.type === 'LedgerReplaced'
    ? { settings: [mark.data['settings']].flat().map(String), isFinal: mark.data['isFinal'] === true }
    : undefined

/** A restore has replaced the ledger, or has not finished writing it. Commands exit with code 78. */
export class RestoreMarkError extends UnreadableLedgerError {
  readonly isRestoreMark = true
  constructor(readonly replacement?: Replacement) {
    super(replacement ? describeReplacement(replacement) : unfinishedRestoreMessage)
  }
}

const unfinishedRestoreMessage =
  'The ledger is incomplete, because a restore was interrupted or is still running. Run room-ledger restore again'

const describeReplacement = ({ settings, isFinal }: Replacement): string =>
  [
    isFinal ? 'A restore has replaced this ledger.' : 'A restore is replacing this ledger, or was interrupted.',
    `Set ${settings.join(' and ')} for every instance and for the scheduled backup.`,
    ...(isFinal ? [] : ['If the service finds that ledger incomplete after the restore has ended, restore again with the old settings.']),
    'To go back to this ledger instead, copy it to an empty prefix with room-ledger migrate, and use that prefix',
  ].join(' ')

export const hasUnfinishedRestore = async (log: EventLog): Promise<boolean> => (await readLastMark(log))?.type === 'LedgerCopyBegun'

/** Returns true if a restore wrote this ledger, and found an earlier one at the configured location. */
export const hasReplacedAnotherLedger = async (log: EventLog): Promise<boolean> => {
  const replacedRuns = (await readLastMark(log))?.data['replacedRuns']
  return Array.isArray(replacedRuns) && replacedRuns.length > 0
}

/** A mark that keeps a ledger from being opened. */
export type RestoreMark = 'unfinished' | 'replaced'

/** @throws RestoreMarkError */
export const assertNoRestoreMark = async (log: EventLog, allowedMark?: RestoreMark): Promise<void> => {
  const mark = await readLastMark(log)
  const replacement = toReplacement(mark)
  if (replacement ? allowedMark !== 'replaced' : mark?.type === 'LedgerCopyBegun' && allowedMark !== 'unfinished') {
    throw new RestoreMarkError(replacement)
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
