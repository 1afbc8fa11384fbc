import { computeRootFromProof } from '../../src/index.js'

export interface InclusionClaim {
  readonly index: number
  readonly size: number
  readonly leafHash: Buffer
  readonly proof: readonly Buffer[]
  readonly root: Buffer
}

/** Returns true if the proof links the leaf to the root (RFC 6962 §2.1.1). Returns false for a malformed proof. */
export const verifyInclusion = ({ index, size, leafHash, proof, root }: InclusionClaim): boolean =>
  computeRootFromProof(index, size, leafHash, proof)?.equals(root) ?? false
