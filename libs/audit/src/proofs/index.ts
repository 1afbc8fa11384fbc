// Verifies notes, checkpoints, and proofs. This code also runs in browsers, so nothing that it imports may use Node's built-in modules.
export { decodeStrictBase64 } from '../base64.js'
export { toCanonicalJson } from '../canonical-json.js'
export { toMerkleLeaf, type MerkleLeaf } from '../leaf.js'
export { createIncrementalTree, hashLeaf, hashSize } from '../merkle/tree.js'
export { computeRootFromProof, verifyConsistencyProof } from '../merkle/proofs.js'
export { verifyCheckpoint, parseCheckpoint, parseUnverifiedCheckpoint, type Checkpoint } from '../notes/checkpoint.js'
export { verifyNote } from '../notes/note.js'
export { collectTrustedKeys } from '../notes/rotation.js'
export { getKeyFingerprint, parseNoteVerifier, type NoteVerifier } from '../notes/verifier.js'
export {
  isMissingEventList,
  isRangeRecordedAsMissing,
  parseRestoreRecord,
  restoresStream,
  type LostCheckpoint,
  type MissingEventRange,
  type RestoreRecord,
  type RestoreRequester,
} from '../restore-record.js'
