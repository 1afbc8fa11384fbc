// Makes the ledger tamper-evident: a Merkle tree over the events, signed checkpoints, key rotation, and verifiable exports.
// Start reading at `leaf.ts` and `log/audit-log.ts`, then `checkpoints/checkpoint-signer.ts`. `export/` writes and verifies exports.
export { createCheckpointSigner, type CheckpointSigner } from './checkpoints/checkpoint-signer.js'
export { CheckpointRefusedError, type SigningRefusalReason } from './checkpoints/continuity.js'
export {
  checkpointStreamName,
  openCheckpointStream,
  type CheckpointStream,
  type SignedCheckpoint,
} from './checkpoints/checkpoint-stream.js'
export { createKeyFile, readKeyFile, rotateKeyFile, getRotationFilePath } from './keys/key-file.js'
export { registerSigningKey, readRegisteredSigningKeys } from './keys/key-stream.js'
export { isAuditedStream, type ErasureMarker } from './leaf.js'
export { openAuditLogWriter, openAuditLogReader, type AuditLog } from './log/audit-log.js'
export { findEventById } from './log/find-event.js'
export { buildInclusionProof } from './merkle/proofs.js'
export { emptyRoot, computeRoot } from './merkle/tree.js'
export { formatCheckpoint } from './notes/checkpoint.js'
export { verifyRotation } from './notes/rotation.js'
export { signRotationStatement, signNote, type NoteSigner } from './notes/sign.js'
export { createNoteVerifier } from './notes/verifier.js'
export { openCheckpointSink, type CheckpointSink } from './checkpoints/sink.js'
export * from './verify/index.js'
