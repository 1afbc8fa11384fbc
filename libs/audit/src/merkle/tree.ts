import { joinBytes, sha256, type Bytes } from '#audit/crypto'

// RFC 6962 §2.1: leaves and nodes begin with another byte, so that none can be passed off as the other.
const leafPrefix = Uint8Array.of(0)
const nodePrefix = Uint8Array.of(1)

export const hashSize = 32

export const emptyRoot: Bytes = sha256('')

/** SHA-256 of 0x00 and the leaf's bytes; a text counts as UTF-8. */
export const hashLeaf = (leaf: string | Uint8Array): Bytes => sha256(typeof leaf === 'string' ? `\0${leaf}` : joinBytes([leafPrefix, leaf]))

/** SHA-256 of 0x01 and both children. */
export const hashNode = (left: Uint8Array, right: Uint8Array): Bytes => sha256(joinBytes([nodePrefix, left, right]))

/**
 * The nodes of the tree that are final, in the order in which they become so: each leaf, then the parents that it
 * completes, from below. So the tree is stored as a list that only grows.
 *
 * @returns the node that is stored at this place, 32 bytes
 */
export type MerkleNodeReader = (storedIndex: number) => Bytes

/** How many nodes a tree of this size has stored: every leaf, and a parent for each complete pair. */
export const countStoredNodes = (size: number): number => 2 * size - ones(size)

/**
 * The index of a stored node. @param level 0 for leaves @param n its number in the level, from 0: it covers the leaves from n × 2^level on
 */
export const getStoredNodeIndex = (level: number, n: number): number => countStoredNodes((n + 1) * 2 ** level - 1) + level

/** The root of the first `size` leaves (RFC 6962 §2.1). */
export const computeRoot = (size: number, readNode: MerkleNodeReader): Bytes =>
  size === 0 ? emptyRoot : computeRangeRoot(0, size, readNode)

/** The root of the leaves from `start` to before `end`, where `start` is a multiple of the power of two that holds them. */
export const computeRangeRoot = (start: number, end: number, readNode: MerkleNodeReader): Bytes => {
  const size = end - start
  const split = getSplitPoint(size)
  if (split * 2 === size || size === 1) {
    return readNode(getStoredNodeIndex(Math.log2(size), start / size))
  }
  return hashNode(computeRangeRoot(start, start + split, readNode), computeRangeRoot(start + split, end, readNode))
}

// Sizes go up to 2^53: bitwise operators stop at 2^32, and logarithms are not exact.

/** The largest power of two below the size: so many leaves are to the left. */
export const getSplitPoint = (size: number): number => 2 ** ((size - 1).toString(2).length - 1)

const ones = (size: number): number => size.toString(2).replaceAll('0', '').length

/** True if a number can be the size of a tree, or the place of a leaf. */
export const isNonNegativeInteger = (n: number): boolean => Number.isSafeInteger(n) && n >= 0

/**
 * A tree that grows by one leaf at a time in O(log n). It holds only the roots of its complete subtrees, at most 53.
 * @param size leaves that are stored already. Default: none
 * @param readNode needed when there are some
 */
export const createIncrementalTree = (size = 0, readNode?: MerkleNodeReader) => {
  const peaks = peakPlaces(size).map((place) => readNode!(place))
  return {
    size: (): number => size,
    /** @returns the nodes that this leaf completes, in the order in which they are stored: the leaf, then each parent */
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

/** The complete subtrees of a tree, the largest first: one for each binary digit of its size that is 1. */
const peakPlaces = (size: number): number[] => {
  const places: number[] = []
  for (let level = 0, rest = size; rest > 0; level += 1, rest = Math.floor(rest / 2)) {
    if (rest % 2 === 1) {
      places.unshift(getStoredNodeIndex(level, rest - 1))
    }
  }
  return places
}
