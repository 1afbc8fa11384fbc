import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { createIncrementalTree, emptyRoot, hashLeaf, buildInclusionProof, computeRoot } from '../src/index.js'
import { buildConsistencyProof, verifyConsistencyProof } from '../src/merkle/proofs.js'
import { countStoredNodes, getStoredNodeIndex } from '../src/merkle/tree.js'
import * as reference from './reference-tree.js'
import { buildTree } from './fixtures.js'
import { verifyInclusion } from './support/verify-proofs.js'

const buildLeaves = (count: number): Buffer[] => Array.from({ length: count }, (_, n) => Buffer.from(`leaf ${n}`))
const leaves = fc.array(fc.uint8Array({ maxLength: 40 }), { minLength: 1, maxLength: 200 })

/** Generates the leaves of a tree, along with a leaf index and a prefix size. */
const trees = leaves.chain((leaves) =>
  fc.record({ leaves: fc.constant(leaves), index: fc.nat(leaves.length - 1), from: fc.integer({ min: 1, max: leaves.length }) }),
)

describe('the incremental Merkle tree', () => {
  it('matches the reference implementation for every tree size up to 300', () => {
    const allLeaves = buildLeaves(300)
    const { readNode, nodes } = buildTree(allLeaves)
    const tree = createIncrementalTree()
    expect(tree.root()).toEqual(emptyRoot)
    allLeaves.forEach((leaf, n) => {
      tree.append(hashLeaf(leaf))
      const root = reference.referenceTreeHash(allLeaves.slice(0, n + 1))
      expect([tree.root(), computeRoot(n + 1, readNode)]).toEqual([root, root])
    })
    expect(nodes.length).toBe(countStoredNodes(300))
    for (let level = 0; 2 ** level <= 300; level += 1) {
      for (let n = 0; (n + 1) * 2 ** level <= 300; n += 1) {
        expect(nodes[getStoredNodeIndex(level, n)]).toEqual(
          reference.referenceTreeHash(allLeaves.slice(n * 2 ** level, (n + 1) * 2 ** level)),
        )
      }
    }
  })

  it('has the same root hash as the reference implementation for large random trees', async () => {
    const allLeaves = buildLeaves(6000)
    const { readNode } = buildTree(allLeaves)
    await fc.assert(
      fc.property(fc.integer({ min: 301, max: allLeaves.length }), (size) => {
        expect(computeRoot(size, readNode)).toEqual(reference.referenceTreeHash(allLeaves.slice(0, size)))
      }),
      { numRuns: 10 },
    )
  })

  it('produces the same nodes when it is reloaded partway through', async () => {
    await fc.assert(
      fc.property(leaves, leaves, (before, after) => {
        const stored = buildTree(before)
        const restarted = createIncrementalTree(before.length, stored.readNode)
        const nodes = [...stored.nodes, ...after.flatMap((leaf) => restarted.append(hashLeaf(leaf)))]
        const fullTree = buildTree([...before, ...after])
        expect(nodes).toEqual(fullTree.nodes)
        expect([restarted.size(), restarted.root()]).toEqual([fullTree.tree.size(), fullTree.tree.root()])
      }),
    )
  })

  it('computes exact node indexes for 2^40 leaves', () => {
    expect(countStoredNodes(2 ** 40)).toBe(2 ** 41 - 1)
    expect(getStoredNodeIndex(40, 0)).toBe(2 ** 41 - 2)
    expect(getStoredNodeIndex(0, 2 ** 40)).toBe(2 ** 41 - 1)
  })
})

describe('Merkle proofs', () => {
  it('are valid and match the reference implementation for all trees of up to 40 leaves', () => {
    const allLeaves = buildLeaves(40)
    const { readNode } = buildTree(allLeaves)
    for (let size = 1; size <= allLeaves.length; size += 1) {
      const treeLeaves = allLeaves.slice(0, size)
      const root = reference.referenceTreeHash(treeLeaves)
      for (let n = 0; n < size; n += 1) {
        const path = buildInclusionProof(n, size, readNode)
        expect(path).toEqual(reference.referenceInclusionProof(n, treeLeaves))
        expect(verifyInclusion({ index: n, size, leafHash: hashLeaf(allLeaves[n]!), proof: path, root })).toBe(true)
        const from = n + 1
        const proof = buildConsistencyProof(from, size, readNode)
        expect(proof).toEqual(from === size ? [] : reference.referenceConsistencyProof(from, treeLeaves))
        expect(verifyConsistencyProof({ from, to: size, fromRoot: computeRoot(from, readNode), toRoot: root, proof })).toBe(true)
      }
    }
  })

  it('are valid and match the reference implementation for random trees', async () => {
    await fc.assert(
      fc.property(trees, ({ leaves, index, from }) => {
        const { readNode } = buildTree(leaves)
        const size = leaves.length
        const root = reference.referenceTreeHash(leaves)
        const path = buildInclusionProof(index, size, readNode)
        expect(path).toEqual(reference.referenceInclusionProof(index, leaves))
        expect(verifyInclusion({ index, size, leafHash: hashLeaf(leaves[index]!), proof: path, root })).toBe(true)
        const proof = buildConsistencyProof(from, size, readNode)
        expect(proof).toEqual(from === size ? [] : reference.referenceConsistencyProof(from, leaves))
        const fromRoot = reference.referenceTreeHash(leaves.slice(0, from))
        expect(verifyConsistencyProof({ from, to: size, fromRoot, toRoot: root, proof })).toBe(true)
      }),
      { numRuns: 300 },
    )
  })

  it('treat the empty tree as a prefix of every tree', () => {
    const { readNode, tree } = buildTree(buildLeaves(5))
    expect(buildConsistencyProof(0, 5, readNode)).toEqual([])
    const claim = { from: 0, to: 5, fromRoot: emptyRoot, toRoot: tree.root(), proof: [] }
    expect(verifyConsistencyProof(claim)).toBe(true)
    expect(verifyConsistencyProof({ ...claim, to: 0, toRoot: emptyRoot })).toBe(true)
    expect(verifyConsistencyProof({ ...claim, to: 0 })).toBe(false)
    expect(verifyConsistencyProof({ ...claim, fromRoot: tree.root() })).toBe(false)
    expect(verifyConsistencyProof({ ...claim, proof: [emptyRoot] })).toBe(false)
  })

  it.each([
    [5, 5],
    [-1, 5],
    [0, 0],
    [0.5, 5],
    [0, Number.NaN],
    [2 ** 53, 2 ** 54],
  ])('cannot be built for leaf %d in a tree of size %d', (index, size) => {
    const { readNode } = buildTree(buildLeaves(5))
    expect(() => buildInclusionProof(index, size, readNode)).toThrow(RangeError)
    expect(verifyInclusion({ index, size, leafHash: emptyRoot, proof: [], root: emptyRoot })).toBe(false)
  })

  it.each([
    [6, 5],
    [-1, 5],
    [1.5, 5],
    [1, Number.POSITIVE_INFINITY],
  ])('cannot be built from size %d to size %d', (from, to) => {
    const { readNode } = buildTree(buildLeaves(5))
    expect(() => buildConsistencyProof(from, to, readNode)).toThrow(RangeError)
    expect(verifyConsistencyProof({ from, to, fromRoot: emptyRoot, toRoot: emptyRoot, proof: [] })).toBe(false)
  })
})
