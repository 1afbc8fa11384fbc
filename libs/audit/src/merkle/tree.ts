import { joinBytes, sha256, type Bytes } from '#audit/crypto'

// RFC 6962 §2.1: leaves and inner nodes are hashed with different prefix bytes, so that a leaf cannot be forged from an inner node.
const leafPrefix = Uint8Array.of(0)
const nodePrefix = Uint8Array.of(1)

export const hashSize = 32

export const emptyRoot: Bytes = sha256('')

/** Computes SHA-256(0x00 ‖ leaf). Strings are hashed as UTF-8. */
export const hashLeaf = (leaf: string | Uint8Array): Bytes => sha256(typeof leaf === 'string' ? `\0${leaf}` : joinBytes([leafPrefix, leaf]))

/** Computes SHA-256(0x01 ‖ left ‖ right). */
export const hashNode = (left: Uint8Array, right: Uint8Array): Bytes => sha256(joinBytes([nodePrefix, left, right]))

/**
 * Reads the 32-byte hash of a stored node. Each leaf is followed by the roots of the subtrees that it completes, from the bottom up. This
 * order allows the tree to be stored as an append-only list.
 */
export type MerkleNodeReader = (storedIndex: number) => Bytes

/** Returns the number of stored nodes in a tree of this size: every leaf, plus a parent for each complete pair. */
export const countStoredNodes = (size: number): number => 2 * size - countOneBits(size)

/**
 * Returns a node's index in the stored list.
 * @param level The node's height, which is 0 for leaves.
 * @param n The node's zero-based index within its level. The first leaf under the node is leaf n × 2^level.
 */
export const getStoredNodeIndex = (level: number, n: number): number => countStoredNodes((n + 1) * 2 ** level - 1) + level

/** Computes the root hash of the first `size` leaves (RFC 6962 §2.1). */
export const computeRoot = (size: number, readNode: MerkleNodeReader): Bytes =>
  size === 0 ? emptyRoot : computeRangeRoot(0, size, readNode)

/**
 * Computes the root hash of the leaves in [start, end). `start` must be a multiple of the smallest power of two that is at least `end -
 * start`.
 */
export const computeRangeRoot = (start: number, end: number, readNode: MerkleNodeReader): Bytes => {
  const size = end - start
  const split = getSplitPoint(size)
  if (split * 2 === size || size === 1) {
    return readNode(getStoredNodeIndex(Math.log2(size), start / size))
  }
  return hashNode(computeRangeRoot(start, start + split, readNode), computeRangeRoot(start + split, end, readNode))
}

// These helpers use binary strings because sizes go up to 2^53. Bitwise operators stop at 2^32, and logarithms are not exact.

/** Returns the largest power of two that is less than the size. This is the number of leaves in the left subtree. */
export const getSplitPoint = (size: number): number => 2 ** ((size - 1).toString(2).length - 1)

const countOneBits = (size: number): number => size.toString(2).replaceAll('0', '').length

/** Returns true if the number is a valid tree size or leaf index. */
export const isNonNegativeInteger = (n: number): boolean => Number.isSafeInteger(n) && n >= 0

/**
 * Creates a tree that appends a leaf in O(log n). Only the roots of its complete subtrees (at most 53 "peaks") stay in memory.
 * @param size The number of leaves that are already stored. Defaults to 0.
 * @param readNode Required if `size` is greater than 0.
 */
export const createIncrementalTree = (size = 0, readNode?: MerkleNodeReader) => {
  const peaks = getPeakIndexes(size).map((index) => readNode!(index))
  return {
    size: (): number => size,
    /** Appends a leaf and returns the new nodes in storage order: the leaf, followed by the root of each subtree that it completes. */
    append: (leafHash: Bytes): readonly Bytes[] => {
      const nodes = [leafHash]
      for (let rest = size; rest % 2 === 1; rest = (rest - 1) / 2) {
        nodes.push(hashNode(peaks.pop()!, nodes.at(-1)!))
      }
      peaks.push(nodes.at(-1)!)
      size += 1
      return nodes
    },
    root: (): Bytes => (size === 0 ? emptyRoot : peaks.reduceRight((right, left) => hashNode(left, right))),
  }
}

/**
 * Returns the storage indexes of the roots of the complete subtrees ("peaks"), largest first. There is one peak for each set bit in
 * `size`.
 */
const getPeakIndexes = (size: number): number[] => {
  const indexes: number[] = []
  for (let level = 0, rest = size; rest > 0; level += 1, rest = Math.floor(rest / 2)) {
    if (rest % 2 === 1) {
      indexes.unshift(getStoredNodeIndex(level, rest - 1))
    }
  }
  return indexes
}
