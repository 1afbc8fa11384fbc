import { computeRootFromProof } from '../../src/index.js'

export interface InclusionClaim {
  readonly index: number
  readonly size: number
  readonly leafHash: Buffer
  readonly proof: readonly Buffer[]
  readonly root: Buffer
}

/** Whether the proof leads from the leaf to the root (RFC 6962 §2.1.1). A malformed one does not. */
export const verifyInclusion = ({ index, size, leafHash, proof, root }: InclusionClaim): boolean =>
  computeRootFromProof(index, size, leafHash, proof)?.equals(root) ?? false
