// The one rule for whether a store has the ledger that an instance belongs to. It applies at startup and while the instance runs.
import { rmSync } from 'node:fs'
import { resolve } from 'node:path'
import { syncDirectory } from '#files'
import { describeEventStore, type SettingProblem, type Settings } from '#platform/settings'
import { ledgerStreamName, readFirstOwnEvent, readVisibleEventAt, StoreUnavailableError, type EventLog } from '#store'
import { StateFile } from '../common/state-file.js'
import { readInboxBacklog } from '../inbox/inbox-file.js'
import { assertNoRestoreMark, wasRestoredSinceLastRun } from '../continuity/restore-progress.js'

/** Identifies a ledger by its first event, whose random ID survives backups, restores, and migrations. */
export interface LedgerReference {
  readonly id: string
  readonly revision: number
}

/** The content of `DATA_DIR/ledger.json`. */
interface OwnLedger extends LedgerReference {
  /** Where the service last opened the ledger, without credentials. */
  readonly location: string
}

type LedgerSettings = Pick<Settings, 'dataDir' | 'eventStore'>

const getOwnLedgerPath = (dataDir: string): string => resolve(dataDir, 'ledger.json')

/** The server at the ledger's address is empty, or has another ledger. */
export class LedgerMissingError extends StoreUnavailableError {
  constructor() {
    super(
      "EventStoreDB store: the server does not have this instance's ledger, so it may have lost its data. Bring its disk back, or run room-ledger restore. To start a new ledger, use a different DATA_DIR",
    )
  }
}

/** Returns undefined if the ledger has not been initialized. */
export const readLedgerReference = async (log: EventLog): Promise<LedgerReference | undefined> => {
  const event = await readFirstOwnEvent(log, ledgerStreamName)
  return event && { id: event.id, revision: event.revision }
}

/** An administrator may have deleted or locked the stream, which an empty server would not show. */
const hasLedger = async (log: EventLog, { id, revision }: LedgerReference): Promise<boolean> => {
  const event = await readVisibleEventAt(log.raw, ledgerStreamName, revision)
  return event === 'hidden' || event?.id === id
}

/**
 * Checks that a server has this ledger, that the ledger is complete, and that no restore has replaced it.
 * @throws StoreUnavailableError
 */
export const assertServerHasLedger = async (log: EventLog, ledger: LedgerReference): Promise<void> => {
  // A restore writes its mark before the first event, so the reads must be in this order.
  const isPresent = await hasLedger(log, ledger)
  await assertNoRestoreMark(log)
  if (!isPresent) {
    throw new LedgerMissingError()
  }
}

/**
 * Compares the store with the ledger that `DATA_DIR` was last used with. Without a backlog in the inbox, the settings may select another
 * ledger, because the rest of `DATA_DIR` can be rebuilt.
 * @returns the problem and how to fix it, or undefined if there is none
 * @throws LedgerMissingError if the settings are unchanged, and the server has lost the ledger
 */
export const detectOtherLedger = async ({ dataDir, eventStore }: LedgerSettings, log: EventLog): Promise<SettingProblem | undefined> => {
  const ownLedger = readOwnLedger(dataDir)
  if (!ownLedger || (await hasLedger(log, ownLedger)) || (await wasRestoredSinceLastRun(log, dataDir))) {
    return undefined
  }
  if (eventStore.kind === 'eventstoredb' && ownLedger.location === describeEventStore(eventStore)) {
    throw new LedgerMissingError()
  }
  if (!hasBacklog(dataDir)) {
    return undefined
  }
  return {
    variable: 'EVENT_STORE_URL',
    message: `does not name the ledger that the callbacks in the inbox belong to, which was at ${ownLedger.location}. Select or restore that ledger. To record them here anyway, delete ${getOwnLedgerPath(dataDir)}`,
  }
}

const hasBacklog = (dataDir: string): boolean => {
  try {
    return readInboxBacklog(dataDir).waiting > 0
  } catch {
    // Callbacks may be salvaged from a damaged inbox.
    return true
  }
}

/** Returns undefined if the file is missing, as in the `DATA_DIR` of an earlier release, or damaged. */
const readOwnLedger = (dataDir: string): OwnLedger | undefined => {
  const { id, revision, location } = Object(new StateFile(getOwnLedgerPath(dataDir)).tryRead(JSON.parse)) as OwnLedger
  return typeof id === 'string' && Number.isInteger(revision) ? { id, revision, location } : undefined
}

/** Records that `DATA_DIR` belongs to this ledger. */
export const saveOwnLedger = async ({ dataDir, eventStore }: LedgerSettings, log: EventLog): Promise<void> => {
  const ledger = await readLedgerReference(log)
  const content = JSON.stringify({ ...ledger, location: describeEventStore(eventStore) })
  if (ledger && content !== JSON.stringify(readOwnLedger(dataDir))) {
    await new StateFile(getOwnLedgerPath(dataDir)).write(() => `${content}\n`)
  }
}

/** Lets `DATA_DIR` belong to the next ledger that the service opens. */
export const forgetOwnLedger = (dataDir: string): void => {
  rmSync(getOwnLedgerPath(dataDir), { force: true })
  syncDirectory(dataDir)
}
