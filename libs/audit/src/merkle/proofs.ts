import { areBytesEqual, type Bytes } from '#audit/crypto'
import { hashNode, hashSize, isNonNegativeInteger, computeRangeRoot, getSplitPoint, emptyRoot, type MerkleNodeReader } from './tree.js'

/**
 * Builds a leaf's audit path (RFC 6962 §2.1.1): the sibling hashes from the leaf up to the root.
 *
 * @param size The size of the tree to prove inclusion in. It may be smaller than the stored tree.
 * @throws RangeError if a tree of that size has no such leaf.
 */
export const buildInclusionProof = (index: number, size: number, readNode: MerkleNodeReader): Bytes[] => {
  if (!isNonNegativeInteger(index) || !isNonNegativeInteger(size) || index >= size) {
    throw new RangeError(`A tree of size ${size} has no leaf ${index}`)
  }
  const pathWithin = (start: number, end: number): Bytes[] => {
    if (end - start === 1) {
      return []
    }
    const middle = start + getSplitPoint(end - start)
    return index < middle
      ? [...pathWithin(start, middle), computeRangeRoot(middle, end, readNode)]
      : [...pathWithin(middle, end), computeRangeRoot(start, middle, readNode)]
  }
  return pathWithin(0, size)
}

/**
 * Builds the proof that an earlier tree is a prefix of a later tree (RFC 6962 §2.1.2). The proof is empty if the trees have the same
 * size or the earlier tree is empty.
 *
 * @throws RangeError unless `from` is between 0 and `to`.
 */
export const buildConsistencyProof = (from: number, to: number, readNode: MerkleNodeReader): Bytes[] => {
  if (!isNonNegativeInteger(from) || !isNonNegativeInteger(to) || from > to) {
    throw new RangeError(`A tree of size ${from} cannot be a prefix of a tree of size ${to}`)
  }
  const proofWithin = (start: number, end: number): Bytes[] => {
    // The verifier already knows the earlier tree's root, so the proof omits it.
    if (end === from) {
      return start === 0 ? [] : [computeRangeRoot(start, end, readNode)]
    }
    const middle = start + getSplitPoint(end - start)
    return from <= middle
      ? [...proofWithin(start, middle), computeRangeRoot(middle, end, readNode)]
      : [...proofWithin(middle, end), computeRangeRoot(start, middle, readNode)]
  }
  return from === 0 ? [] : proofWithin(0, to)
}

/** Computes the root implied by an inclusion proof, to compare with a trusted root later. Returns undefined for a malformed proof. */
export const computeRootFromProof = (index: number, size: number, leafHash: Bytes, proof: readonly Bytes[]): Bytes | undefined => {
  if (
    !isNonNegativeInteger(index) ||
    !isNonNegativeInteger(size) ||
    index >= size ||
    [leafHash, ...proof].some(({ length }) => length !== hashSize)
  ) {
    return undefined
  }
  const computeSubtreeRoot = (index: number, size: number, depth: number): Bytes | undefined => {
    if (size === 1) {
      return depth === 0 ? leafHash : undefined
    }
    const sibling = proof[depth - 1]
    const left = getSplitPoint(size)
    const isLeft = index < left
    const node = isLeft ? computeSubtreeRoot(index, left, depth - 1) : computeSubtreeRoot(index - left, size - left, depth - 1)
    return sibling && node && (isLeft ? hashNode(node, sibling) : hashNode(sibling, node))
  }
  return computeSubtreeRoot(index, size, proof.length)
}

/** The sizes and roots of two trees, and the proof that the first tree is a prefix of the second. */
interface ConsistencyClaim {
  readonly from: number
  readonly to: number
  readonly fromRoot: Bytes
  readonly toRoot: Bytes
  readonly proof: readonly Bytes[]
}

/**
 * Returns true if the proof shows that the earlier tree is a prefix of the later tree (RFC 6962 §2.1.2). An empty tree is a prefix of any
 * tree.
 */
export const verifyConsistencyProof = ({ from, to, fromRoot, toRoot, proof }: ConsistencyClaim): boolean => {
  if (
    !isNonNegativeInteger(from) ||
    !isNonNegativeInteger(to) ||
    from > to ||
    [fromRoot, toRoot, ...proof].some(({ length }) => length !== hashSize)
  ) {
    return false
  }
  if (from === 0) {
    return proof.length === 0 && areBytesEqual(fromRoot, emptyRoot) && (to > 0 || areBytesEqual(toRoot, emptyRoot))
  }
  /**
   * Computes a subtree's root hash in both the earlier and the later tree. `isLeftmost` is true if the subtree starts at the first leaf of
   * the whole tree.
   */
  const computeSubtreeRoots = (from: number, to: number, depth: number, isLeftmost: boolean): readonly [Bytes, Bytes] | undefined => {
    if (from === to) {
      const shared = isLeftmost ? fromRoot : proof[0]
      return shared && depth === (isLeftmost ? 0 : 1) ? [shared, shared] : undefined
    }
    const sibling = proof[depth - 1]
    const left = getSplitPoint(to)
    const isLeft = from <= left
    const roots = isLeft
      ? computeSubtreeRoots(from, left, depth - 1, isLeftmost)
      : computeSubtreeRoots(from - left, to - left, depth - 1, false)
    if (!sibling || !roots) {
      return undefined
    }
    const [earlier, later] = roots
    return isLeft ? [earlier, hashNode(later, sibling)] : [hashNode(sibling, earlier), hashNode(sibling, later)]
  }
  const roots = computeSubtreeRoots(from, to, proof.length, true)
  return roots !== undefined && areBytesEqual(roots[0], fromRoot) && areBytesEqual(roots[1], toRoot)
}
