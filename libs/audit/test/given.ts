import { createGrowingTree, hashLeaf } from '../src/index.js'
import type { ReadNode } from '../src/merkle/tree.js'

export interface StoredTree {
  readonly tree: ReturnType<typeof createGrowingTree>
  readonly readNode: ReadNode
  readonly nodes: readonly Buffer[]
}

/** A tree of these leaves, with its nodes stored in a list as an index would. */
export const grown = (leaves: readonly Uint8Array[]): StoredTree => {
  const nodes: Buffer[] = []
  const readNode: ReadNode = (place) => {
    const node = nodes[place]
    if (!node) throw new RangeError(`no node is stored at ${place}`)
    return node
  }
  const tree = createGrowingTree()
  for (const leaf of leaves) nodes.push(...tree.append(hashLeaf(leaf)))
  return { tree, readNode, nodes }
}
