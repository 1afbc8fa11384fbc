import { readLastCheckpoint, readRestores, type SignedCheckpoint } from '#audit'
import { readLedgerIdentity } from '#ledger'
import { Continuity, isLoss, type Witness } from '#ledger/continuity'
import { openLedgerFile } from '#ledger/open'
import { findVendorAppMismatch, type Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { isSqliteEventStore, readLastPositionFile } from '#store/sqlite'
import { createLocalWitnesses } from '../common/local-continuity.js'

/** The ledger that a restore is about to replace. Any read from it may fail, because damage is a common reason to restore. */
export interface ReplacedLedger extends AsyncDisposable {
  readonly log: EventLog
  /** False if the file lacks events that were acknowledged, as after the loss of its write-ahead log, or if it is an older copy. */
  readonly isComplete: boolean
  readonly lastCheckpoint: SignedCheckpoint | undefined
  readonly lastRestoreNumber: number
}

/** A loss that the ledger has noticed needs no check, because its pause is carried over like any other decision. */
const hasUnnoticedLoss = async (log: EventLog, settings: Settings): Promise<boolean> => {
  const { dataDir, checkpoints } = createLocalWitnesses(log, settings)
  // The comparison reads more than a restore needs, so damage that it meets is no sign of lost decisions.
  const compareUnlessDamaged: Witness = (options) => checkpoints(options).catch(() => 'unknown')
  return isLoss(await Continuity.readOnly(log, [dataDir, compareUnlessDamaged]).askWitnesses())
}

/** Returns undefined if the ledger is missing, is too damaged to open, or belongs to another application. */
export const openReplacedLedger = async (path: string, settings: Settings): Promise<ReplacedLedger | undefined> => {
  if (!isSqliteEventStore(path)) {
    return undefined
  }
  await using cleanup = new AsyncDisposableStack()
  try {
    const log = cleanup.adopt(openLedgerFile(path), (opened) => opened.close())
    const identity = await readLedgerIdentity(log)
    if (identity && findVendorAppMismatch(identity, settings)) {
      return undefined
    }
    const [head, lastAcknowledged] = [await log.head(), readLastPositionFile(path)]
    const lastCheckpoint = await readLastCheckpoint(log).catch(() => undefined)
    const lastRestoreNumber = (await readRestores(log).catch(() => [])).at(-1)?.number ?? 0
    const reachesHead = typeof lastAcknowledged === 'string' || head >= lastAcknowledged.position
    const isComplete = reachesHead && !(await hasUnnoticedLoss(log, settings))
    cleanup.move()
    return { log, isComplete, lastCheckpoint, lastRestoreNumber, [Symbol.asyncDispose]: () => log.close() }
  } catch {
    return undefined
  }
}
