import { createIncrementalTree, hashLeaf } from '../src/index.js'
import type { MerkleNodeReader } from '../src/merkle/tree.js'

export interface StoredTree {
  readonly tree: ReturnType<typeof createIncrementalTree>
  readonly readNode: MerkleNodeReader
  readonly nodes: readonly Buffer[]
}

/** Builds a tree from the leaves, and keeps its nodes in an array in storage order. */
export const buildTree = (leaves: readonly Uint8Array[]): StoredTree => {
  const nodes: Buffer[] = []
  const readNode: MerkleNodeReader = (nodeIndex) => {
    const node = nodes[nodeIndex]
    if (!node) {
      throw new RangeError(`no node is stored at ${nodeIndex}`)
    }
    return node
  }
  const tree = createIncrementalTree()
  for (const leaf of leaves) {
    nodes.push(...tree.append(hashLeaf(leaf)))
  }
  return { tree, readNode, nodes }
}
