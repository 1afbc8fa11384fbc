import { inspectAuditLog, readRegisteredSigningKeys, type NoteVerifier } from '#audit'
import { listUnfinishedRewrites, merkleTreeStreams, readLedgerIdentity } from '#ledger'
import { findVendorAppMismatch, type Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { UserError } from '../common/run-command.js'

/** Compares every event with the log's signed checkpoints. Returns the problem, or undefined if there is none. */
export const findCheckpointConflict = async (log: EventLog): Promise<string | undefined> => {
  const { problem, lostCheckpoints } = await inspectAuditLog(log, merkleTreeStreams)
  // A room that is half renamed or half emptied only seems to lack events. A restore finishes that rewrite.
  return lostCheckpoints.length === 0 && (await listUnfinishedRewrites(log)).length > 0 ? undefined : problem
}

/**
 * Checks that the backup matches the current settings, so that the service can start after the restore.
 * @returns the key that signs the backup's checkpoints
 */
export const checkIdentity = async (log: EventLog, settings: Settings): Promise<NoteVerifier | undefined> => {
  const identity = await readLedgerIdentity(log)
  const mismatch = identity && findVendorAppMismatch(identity, settings)
  if (mismatch) {
    throw new UserError(`Nothing was restored, because the backup does not match the settings: ${mismatch.variable} ${mismatch.message}`)
  }
  const key = (await readRegisteredSigningKeys(log)).at(-1)?.verifier
  if (key && key.name !== settings.ledgerOrigin) {
    throw new UserError(`Nothing was restored: LEDGER_ORIGIN is ${settings.ledgerOrigin}, but the backup's checkpoints use ${key.name}.`)
  }
  return key
}
