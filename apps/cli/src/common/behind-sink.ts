import { inspectAuditLog, openCheckpointSink, readLastCheckpoint, readRestores, readSinkState, wasCheckpointLostInRestore } from '#audit'
import { merkleTreeStreams } from '#ledger'
import type { Settings } from '#platform/settings'
import type { EventLog } from '#store'

/**
 * Returns true if the checkpoint sink covers events that the log lacks, and no recorded restore accounts for them. After a disk snapshot
 * that includes `DATA_DIR`, that is the only evidence of the loss. As in the service, a sink that cannot be read holds nothing up.
 * @throws StoreUnavailableError
 */
export const isLogBehindSink = async (log: EventLog, { audit: { checkpointSink, s3 }, ledgerOrigin }: Settings): Promise<boolean> => {
  if (checkpointSink === undefined) {
    return false
  }
  const restore = (await readRestores(log)).at(-1)
  const options = { mustExist: false, knownRestore: restore?.number ?? 0 }
  const sink = await readSinkState(openCheckpointSink(checkpointSink, s3), ledgerOrigin, options).catch(() => undefined)
  if (!sink || wasCheckpointLostInRestore(sink.checkpoint, restore)) {
    return false
  }
  // The service writes each checkpoint to the store first, so an intact ledger is rarely read in full.
  const { size } = sink.checkpoint
  return size > ((await readLastCheckpoint(log))?.size ?? 0) && size > (await inspectAuditLog(log, merkleTreeStreams)).head.size
}
