import {
  appendRestore,
  inspectAuditLog,
  openCheckpointSink,
  parseUnverifiedCheckpoint,
  readRestores,
  readSinkState,
  type RestoreRecord,
  type SinkState,
} from '#audit'
import { createApiClientEventMetadata, merkleTreeStreams } from '#ledger'
import type { Settings } from '#platform/settings'
import type { EventStore } from '#store'
import { printError } from '../common/run-command.js'
import type { ReplacedLedger } from './replaced-ledger.js'

/**
 * Appends a restore record to a temporary copy of the backup, before that copy becomes the live ledger. On its next start, the service
 * signs a checkpoint that covers the record.
 * @returns undefined if there is no reason, and the service will stop signing until an administrator records the restore with one
 */
export const recordRestore = async (
  settings: Settings,
  store: EventStore,
  replaced: ReplacedLedger | undefined,
  reason: string | undefined,
): Promise<RestoreRecord | undefined> => {
  const sink = await readSink(settings, (await readRestores(store)).at(-1)?.number ?? 0)
  // The record would accept the conflict, which an altered backup causes too.
  if (reason === undefined && (await inspectAuditLog(store, merkleTreeStreams, { 'the sink': sink?.checkpoint })).problem !== undefined) {
    return undefined
  }
  const replacedCheckpoint = replaced?.lastCheckpoint
  const isSameLedger = replacedCheckpoint && parseUnverifiedCheckpoint(replacedCheckpoint.note)?.origin === settings.ledgerOrigin
  const checkpoints = { 'the sink': sink?.checkpoint, 'the replaced ledger': isSameLedger ? replacedCheckpoint : undefined }
  const log = await inspectAuditLog(store, merkleTreeStreams, checkpoints)

  const requestedBy = { kind: 'apiKey', id: 'room-ledger restore' }
  const metadata = { ...createApiClientEventMetadata(requestedBy.id, () => new Date().toISOString()), sdkAppId: settings.live.sdkAppId }
  const lastNumberElsewhere = Math.max(sink?.lastRestoreNumber ?? 0, replaced?.lastRestoreNumber ?? 0)
  // No other process has this copy open, so the append cannot conflict.
  return (await appendRestore(store, { ...log, lastNumberElsewhere }, { reason: reason ?? 'No reason was given', requestedBy, metadata }))!
}

/**
 * Reads the external checkpoint storage (the sink). A read failure is only a warning, because it must not prevent a restore. The service
 * compares the log with the sink again when it starts.
 */
const readSink = async (
  { audit: { checkpointSink, s3 }, ledgerOrigin }: Settings,
  knownRestore: number,
): Promise<SinkState | undefined> => {
  if (checkpointSink === undefined) {
    return undefined
  }
  try {
    return await readSinkState(openCheckpointSink(checkpointSink, s3), ledgerOrigin, { mustExist: true, knownRestore })
  } catch (error) {
    printError(
      `Warning: AUDIT_CHECKPOINT_SINK: ${(error as Error).message}. You may have to acknowledge the restore again after the service starts.`,
    )
    return undefined
  }
}
