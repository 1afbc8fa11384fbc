import { readLastCheckpoint, readRestores, type SignedCheckpoint } from '#audit'
import { erasuresStream, readLegalHolds, type LegalHold } from '#ledger'
import type { EventLog, RecordedEvent } from '#store'
import { isSqliteEventStore } from '#store/sqlite'
import { formatCount, toSingleLine } from '../run-command.js'
import { readLedgerFile } from '../stores.js'
import { readSubscribers, type Subscribers } from './subscribers.js'

/** Information from the existing ledger, which is read before a restore replaces that ledger with a backup. */
export interface ReplacedLedger {
  readonly subscribers: Subscribers
  readonly lastCheckpoint: SignedCheckpoint | undefined
  readonly legalHolds: readonly LegalHold[]
  readonly lastRestoreNumber: number
  readonly erasures: readonly RecordedEvent[]
}

/** Returns one event for each erasure of an account. */
export const readErasures = async (log: EventLog): Promise<readonly RecordedEvent[]> =>
  (await Array.fromAsync(log.readStream(erasuresStream))).filter(({ type }) => type === 'ErasureRequested')

/** Reads the ledger that a restore is about to replace. Returns undefined if it is missing or too damaged to read. */
export const readReplacedLedger = async (path: string): Promise<ReplacedLedger | undefined> => {
  if (!isSqliteEventStore(path)) {
    return undefined
  }
  return readLedgerFile(path, async (log) => ({
    subscribers: await readSubscribers(log),
    lastCheckpoint: await readLastCheckpoint(log),
    legalHolds: await readLegalHolds(log),
    lastRestoreNumber: (await readRestores(log)).at(-1)?.number ?? 0,
    erasures: await readErasures(log),
  })).catch(() => undefined)
}

/**
 * Lists the erasures that were made after the backup and must be repeated. The ledger does not record which accounts were erased, so the
 * operator has to look them up elsewhere.
 */
export const describeLostErasures = (replaced: ReplacedLedger | undefined, erasuresInBackup: readonly RecordedEvent[]): string => {
  if (!replaced) {
    return 'There is no readable ledger to compare the backup with. Use your own records to repeat any erasure made after the backup.'
  }
  const idsInBackup = new Set(erasuresInBackup.map(({ data }) => data['erasureId']))
  const lost = replaced.erasures.filter(({ data }) => !idsInBackup.has(data['erasureId']))
  if (lost.length === 0) {
    return 'The backup contains every erasure that was recorded in the replaced ledger.'
  }
  const lines = lost.map(({ data, metadata }) =>
    toSingleLine([data['erasureId'], data['requestedAt'] ?? metadata['recordedAt'], data['reason'] ?? ''].map(String).join(' ')),
  )
  return `The backup lacks ${formatCount(lost.length, 'erasure')}. Erase those accounts again with room-ledger erase or POST /v1/erasures:\n  ${lines.join('\n  ')}`
}
