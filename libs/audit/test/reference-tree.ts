import { createHash } from 'node:crypto'

// A literal, recursive implementation of RFC 6962 §2.1. It shares no code with the implementation under test.

const sha256 = (...parts: readonly Uint8Array[]): Buffer => {
  const hash = createHash('sha256')
  for (const part of parts) {
    hash.update(part)
  }
  return hash.digest()
}

/** The RFC's k: the largest power of two smaller than n. */
const largestPowerOfTwoBelow = (n: number): number => 2 ** (Math.ceil(Math.log2(n)) - 1)

/** The RFC's Merkle tree hash, MTH(D[n]). */
export const referenceTreeHash = (leaves: readonly Uint8Array[]): Buffer => {
  const n = leaves.length
  if (n === 0) {
    return sha256()
  }
  if (n === 1) {
    return sha256(Buffer.of(0), leaves[0]!)
  }
  const k = largestPowerOfTwoBelow(n)
  return sha256(Buffer.of(1), referenceTreeHash(leaves.slice(0, k)), referenceTreeHash(leaves.slice(k)))
}

/** The RFC's audit path, PATH(m, D[n]). */
export const referenceInclusionProof = (m: number, leaves: readonly Uint8Array[]): Buffer[] => {
  const n = leaves.length
  if (n === 1) {
    return []
  }
  const k = largestPowerOfTwoBelow(n)
  return m < k
    ? [...referenceInclusionProof(m, leaves.slice(0, k)), referenceTreeHash(leaves.slice(k))]
    : [...referenceInclusionProof(m - k, leaves.slice(k)), referenceTreeHash(leaves.slice(0, k))]
}

/** The RFC's consistency proof, PROOF(m, D[n]), for 0 < m < n. */
export const referenceConsistencyProof = (m: number, leaves: readonly Uint8Array[]): Buffer[] => subProof(m, leaves, true)

/** The RFC's SUBPROOF(m, D[n], b). */
const subProof = (m: number, leaves: readonly Uint8Array[], isCompleteSubtree: boolean): Buffer[] => {
  const n = leaves.length
  if (m === n) {
    return isCompleteSubtree ? [] : [referenceTreeHash(leaves)]
  }
  const k = largestPowerOfTwoBelow(n)
  return m <= k
    ? [...subProof(m, leaves.slice(0, k), isCompleteSubtree), referenceTreeHash(leaves.slice(k))]
    : [...subProof(m - k, leaves.slice(k), false), referenceTreeHash(leaves.slice(0, k))]
}
