import { areBytesEqual, type Bytes } from '#audit/crypto'
import { hashNode, hashSize, isNonNegativeInteger, computeRangeRoot, getSplitPoint, emptyRoot, type MerkleNodeReader } from './tree.js'

/**
 * The audit path of a leaf (RFC 6962 §2.1.1): the hashes that lead from it to the root, from below.
 *
 * @param size of the tree that the leaf is shown to be in; may be smaller than what is stored
 * @throws RangeError when there is no such leaf in a tree of this size
 */
export const buildInclusionProof = (index: number, size: number, readNode: MerkleNodeReader): Bytes[] => {
  if (!isNonNegativeInteger(index) || !isNonNegativeInteger(size) || index >= size) {
    throw new RangeError(`no leaf ${index} in a tree of ${size}`)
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
 * Shows that a tree is the beginning of a later one (RFC 6962 §2.1.2). Empty where both are the same, or the earlier one
 * has no leaf.
 *
 * @throws RangeError when `from` is not within 0 … `to`
 */
export const buildConsistencyProof = (from: number, to: number, readNode: MerkleNodeReader): Bytes[] => {
  if (!isNonNegativeInteger(from) || !isNonNegativeInteger(to) || from > to) {
    throw new RangeError(`a tree of ${from} is not the beginning of one of ${to}`)
  }
  const proofWithin = (start: number, end: number): Bytes[] => {
    // The verifier knows the root of the whole earlier tree.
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

/** The root that a proof of inclusion leads to, for a verifier that learns the right one later; undefined for a malformed proof. */
export const computeRootFromProof = (index: number, size: number, leafHash: Bytes, proof: readonly Bytes[]): Bytes | undefined => {
  if (
    !isNonNegativeInteger(index) ||
    !isNonNegativeInteger(size) ||
    index >= size ||
    [leafHash, ...proof].some(({ length }) => length !== hashSize)
  ) {
    return undefined
  }
  const rootOf = (index: number, size: number, depth: number): Bytes | undefined => {
    if (size === 1) {
      return depth === 0 ? leafHash : undefined
    }
    const sibling = proof[depth - 1]
    const left = getSplitPoint(size)
    const isLeft = index < left
    const node = isLeft ? rootOf(index, left, depth - 1) : rootOf(index - left, size - left, depth - 1)
    return sibling && node && (isLeft ? hashNode(node, sibling) : hashNode(sibling, node))
  }
  return rootOf(index, size, proof.length)
}

/** Two trees by size and root, and the proof that the first is the beginning of the second. */
interface ConsistencyClaim {
  readonly from: number
  readonly to: number
  readonly fromRoot: Bytes
  readonly toRoot: Bytes
  readonly proof: readonly Bytes[]
}

/**
 * True if the proof shows the earlier tree to be the beginning of the later one (RFC 6962 §2.1.2). A tree without leaves is the beginning
 * of any.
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
  /** The earlier and the later root of a subtree; `isWholeTree`: it begins where the tree begins. */
  const rootsOf = (from: number, to: number, depth: number, isWholeTree: boolean): readonly [Bytes, Bytes] | undefined => {
    if (from === to) {
      const shared = isWholeTree ? fromRoot : proof[0]
      return shared && depth === (isWholeTree ? 0 : 1) ? [shared, shared] : undefined
    }
    const sibling = proof[depth - 1]
    const left = getSplitPoint(to)
    const isLeft = from <= left
    const roots = isLeft ? rootsOf(from, left, depth - 1, isWholeTree) : rootsOf(from - left, to - left, depth - 1, false)
    if (!sibling || !roots) {
      return undefined
    }
    const [earlier, later] = roots
    return isLeft ? [earlier, hashNode(later, sibling)] : [hashNode(sibling, earlier), hashNode(sibling, later)]
  }
  const roots = rootsOf(from, to, proof.length, true)
  return roots !== undefined && areBytesEqual(roots[0], fromRoot) && areBytesEqual(roots[1], toRoot)
}
