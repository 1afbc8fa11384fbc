// Makes the ledger tamper-evident: a Merkle tree over the events, signed checkpoints, key rotation, and verifiable exports.
// Start reading at `leaf.ts` and `log/audit-log.ts`, then `signing/checkpoint-signer.ts`. `export/` writes and verifies exports,
// `event-index/` finds events without scanning the log, and `restores/` detects and records the loss of events.
export { createCheckpointSigner, type CheckpointSigner } from './signing/checkpoint-signer.js'
export {
  acknowledgeRestoreHint,
  CheckpointRefusedError,
  wasCheckpointLostInRestore,
  toSigningRefusal,
  type SigningRefusal,
  type SignedTreeHead,
  type SigningRefusalReason,
} from './checkpoints/continuity.js'
export {
  checkpointStreamName,
  openCheckpointStream,
  readLastCheckpoint,
  type CheckpointStream,
  type SignedCheckpoint,
} from './checkpoints/checkpoint-stream.js'
export { createKeyFile, readKeyFile, rotateKeyFile, getRotationFilePath } from './keys/key-file.js'
export { canRegisterSigningKey, registerSigningKey, readRegisteredSigningKeys } from './keys/key-stream.js'
export { isAuditedStream, type ErasureMarker } from './leaf.js'
export { openAuditLogWriter, openAuditLogReader, type AuditLog } from './log/audit-log.js'
export { isStoredLeaf } from './log/stored-tree.js'
export type { EventQuery } from './event-index/event-query.js'
export { buildInclusionProof } from './merkle/proofs.js'
export { emptyRoot, computeRoot } from './merkle/tree.js'
export { formatCheckpoint } from './notes/checkpoint.js'
export { verifyRotation } from './notes/rotation.js'
export { signRotationStatement, signNote, type NoteSigner } from './notes/sign.js'
export { createNoteVerifier } from './notes/verifier.js'
export { openCheckpointSink, type CheckpointSink } from './checkpoints/sink.js'
export { assertSinkRestoreRecorded, parseSinkCheckpoint, readSinkState, type SinkState } from './checkpoints/sink-publisher.js'
export { describeMissingRanges } from './restore-record.js'
export { compareWithCheckpoints } from './restores/compare-with-checkpoints.js'
export { inspectAuditLog } from './restores/inspect-log.js'
export { appendRestore, maxRestoreReasonBytes, readRestores } from './restores/restore-stream.js'
export { hasUnacknowledgedGaps, listUnacknowledgedRanges, RevisionGapFinder, type MissingEvents } from './restores/scan-log.js'
export * from './proofs/index.js'
export { getBucketUrl } from './checkpoints/sinks/s3-client.js'
export { anyType, getTypeLimit } from './event-filter.js'
