// Signed checkpoints commit to the content of the log, so events that were appended after a loss cannot hide it. After a disk snapshot
// that includes `DATA_DIR`, those in the sink are the only evidence.
import { compareWithCheckpoints, openCheckpointSink, type AuditLog, type CheckpointSigner } from '#audit'
import type { EventLog } from '#store'
import { merkleTreeStreams } from '../common/streams.js'
import { listUnfinishedRewrites } from '../rewrite/rewrite-journal.js'
import type { Testimony, Witness } from './witness.js'

export interface CheckpointSettings {
  readonly ledgerOrigin: string
  readonly audit: { readonly checkpointSink?: string | undefined; readonly s3: Parameters<typeof openCheckpointSink>[1] }
}

const firstComparisonTimeoutMs = 15_000

/** The witness of the service, whose signer compares the log with the checkpoints all the time, and reports a loss to its `onLoss`. */
export const createSignerWitness =
  (
    log: EventLog,
    { audit }: CheckpointSettings,
    { signer, auditLog }: { readonly signer: CheckpointSigner; readonly auditLog: AuditLog },
  ): Witness =>
  async ({ canWait }) => {
    if (canWait) {
      return (await signer.checkForLoss()) ? 'intact' : 'unknown'
    }
    // The checkpoints in the store are lost together with their events, unless a scavenge removes single streams.
    if (audit.checkpointSink === undefined && (await log.lastScavenge()) === undefined) {
      return 'intact'
    }
    await signer.waitForFirstCheck(firstComparisonTimeoutMs)
    // Nothing can be compared while the Merkle tree is being rebuilt, so wait as long as it grows.
    let size = -1
    while (signer.status().refused?.kind === 'behind' && auditLog.status().size > size) {
      size = auditLog.status().size
      await signer.checkForLoss()
    }
    return signer.status().refused ? 'unknown' : 'intact'
  }

/** The witness of a command, which has no Merkle tree. It reads the whole log, but only when it is first asked. */
export const createFullComparisonWitness = (log: EventLog, { ledgerOrigin, audit }: CheckpointSettings): Witness => {
  let testimony: Testimony | undefined
  return async () =>
    (testimony ??= await compareWithCheckpoints(log, {
      streams: merkleTreeStreams,
      origin: ledgerOrigin,
      sink: audit.checkpointSink === undefined ? undefined : openCheckpointSink(audit.checkpointSink, audit.s3),
      expectsGaps: (await listUnfinishedRewrites(log)).length > 0,
    }))
}
