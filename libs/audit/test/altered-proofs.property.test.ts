import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { hashLeaf, buildInclusionProof, computeRoot } from '../src/index.js'
import { hashNode } from '../src/merkle/tree.js'
import { buildConsistencyProof, verifyConsistencyProof } from '../src/merkle/proofs.js'
import { buildTree } from './fixtures.js'
import { verifyInclusion } from './support/verify-proofs.js'

// All leaves are distinct, so a proof cannot also be valid for another index, size, or root by coincidence.
const allLeaves = Array.from({ length: 150 }, (_, n) => Buffer.from(`leaf ${n}`))
const { readNode } = buildTree(allLeaves)
const trees = fc.integer({ min: 2, max: allLeaves.length }).chain((size) =>
  fc.record({
    size: fc.constant(size),
    index: fc.nat(size - 1),
    from: fc.integer({ min: 1, max: size - 1 }),
    // These values choose what to alter, and how.
    bit: fc.nat(255),
    place: fc.nat(20),
    other: fc.integer({ min: 0, max: 300 }),
  }),
)

const flipBit = (hash: Uint8Array, bit: number): Buffer => {
  const altered = Buffer.from(hash)
  altered[bit >> 3]! ^= 1 << (bit & 7)
  return altered
}

/** Moves the boundary between two hashes by one byte, so that their concatenation stays the same. */
const shiftBoundary = (left: Buffer, right: Buffer): [Buffer, Buffer][] => [
  [Buffer.concat([left, right.subarray(0, 1)]), right.subarray(1)],
  [left.subarray(0, -1), Buffer.concat([left.subarray(-1), right])],
]

const shiftReversedBoundary = ([first, second]: readonly Buffer[]): [Buffer, Buffer][] =>
  shiftBoundary(second!, first!).map(([second, first]) => [first, second])

/** Returns variants of a proof in which a hash is altered, removed, inserted, or truncated, or two hashes are swapped. */
const buildAlteredProofs = (proof: readonly Buffer[], bit: number, place: number): Buffer[][] => {
  const targetIndex = proof.length === 0 ? 0 : place % proof.length
  const variants = [
    [...proof, flipBit(proof.at(-1) ?? Buffer.alloc(32), bit)],
    proof.toSpliced(targetIndex, 0, Buffer.alloc(32)),
    [Buffer.alloc(32), ...proof],
  ]
  if (proof.length === 0) {
    return variants
  }
  variants.push(
    proof.with(targetIndex, flipBit(proof[targetIndex]!, bit)),
    proof.toSpliced(targetIndex, 1),
    proof.with(targetIndex, proof[targetIndex]!.subarray(1)),
  )
  variants.push([...proof, proof.at(-1)!], proof.with(targetIndex, Buffer.concat([proof[targetIndex]!, Buffer.of(0)])))
  if (proof.length > 1) {
    variants.push(proof.toReversed(), [proof[1]!, proof[0]!, ...proof.slice(2)])
  }
  return variants
}

describe('proof verification', () => {
  it('rejects an inclusion proof if any part is altered', async () => {
    await fc.assert(
      fc.property(trees, ({ size, index, bit, place, other }) => {
        const claim = {
          index,
          size,
          leafHash: hashLeaf(allLeaves[index]!),
          proof: buildInclusionProof(index, size, readNode),
          root: computeRoot(size, readNode),
        }
        expect(verifyInclusion(claim)).toBe(true)
        const altered = [
          ...buildAlteredProofs(claim.proof, bit, place).map((proof) => ({ ...claim, proof })),
          { ...claim, root: flipBit(claim.root, bit) },
          { ...claim, root: claim.root.subarray(1) },
          { ...claim, leafHash: flipBit(claim.leafHash, bit) },
          { ...claim, leafHash: hashLeaf('another') },
          { ...claim, root: computeRoot(size - 1, readNode) },
          ...(other === index ? [] : [{ ...claim, index: other }]),
          ...shiftBoundary(claim.leafHash, claim.proof[0]!).map(([leafHash, first]) => ({
            ...claim,
            leafHash,
            proof: claim.proof.with(0, first),
          })),
          ...shiftBoundary(claim.proof[0]!, claim.leafHash).map(([first, leafHash]) => ({
            ...claim,
            leafHash,
            proof: claim.proof.with(0, first),
          })),
        ]
        expect(altered.filter(verifyInclusion)).toEqual([])
      }),
      { numRuns: 500 },
    )
  })

  it('rejects a consistency proof if any part is altered', async () => {
    await fc.assert(
      fc.property(trees, ({ size: to, from, bit, place }) => {
        const claim = {
          from,
          to,
          fromRoot: computeRoot(from, readNode),
          toRoot: computeRoot(to, readNode),
          proof: buildConsistencyProof(from, to, readNode),
        }
        expect(verifyConsistencyProof(claim)).toBe(true)
        const altered = [
          ...buildAlteredProofs(claim.proof, bit, place).map((proof) => ({ ...claim, proof })),
          { ...claim, fromRoot: flipBit(claim.fromRoot, bit) },
          { ...claim, toRoot: flipBit(claim.toRoot, bit) },
          { ...claim, fromRoot: claim.toRoot, toRoot: claim.fromRoot },
          { ...claim, from: to },
          ...shiftBoundary(claim.fromRoot, claim.proof[0]!).map(([fromRoot, first]) => ({
            ...claim,
            fromRoot,
            proof: claim.proof.with(0, first),
          })),
          ...(claim.proof.length > 1
            ? [...shiftBoundary(claim.proof[0]!, claim.proof[1]!), ...shiftReversedBoundary(claim.proof)]
            : []
          ).map(([first, second]) => ({
            ...claim,
            proof: [first, second, ...claim.proof.slice(2)],
          })),
        ]
        expect(altered.filter(verifyConsistencyProof)).toEqual([])
      }),
      { numRuns: 500 },
    )
  })

  it('rejects a proof of the wrong length, even if its hashes produce the claimed root', () => {
    const [a, b, c, d, e] = ['a', 'b', 'c', 'd', 'e'].map((leaf) => hashLeaf(leaf)) as [Buffer, Buffer, Buffer, Buffer, Buffer]
    const ab = hashNode(a, b)
    const [rootAtSize3, rootAtSize4] = [hashNode(ab, c), hashNode(ab, hashNode(c, d))]
    expect(verifyConsistencyProof({ from: 3, to: 4, fromRoot: rootAtSize3, toRoot: rootAtSize4, proof: [c, d, ab] })).toBe(true)
    const overlongClaim = { from: 3, to: 4, fromRoot: hashNode(e, rootAtSize3), toRoot: hashNode(e, rootAtSize4), proof: [c, d, ab, e] }
    expect(verifyConsistencyProof(overlongClaim)).toBe(false)
    expect(verifyConsistencyProof({ from: 3, to: 4, fromRoot: c, toRoot: hashNode(c, d), proof: [c, d] })).toBe(false)
    expect(verifyConsistencyProof({ from: 3, to: 4, fromRoot: c, toRoot: c, proof: [] })).toBe(false)
    expect(verifyConsistencyProof({ from: 3, to: 3, fromRoot: rootAtSize3, toRoot: rootAtSize3, proof: [c] })).toBe(false)
    expect(verifyInclusion({ index: 0, size: 1, leafHash: a, root: hashNode(b, a), proof: [b] })).toBe(false)
    expect(verifyInclusion({ index: 1, size: 2, leafHash: b, root: hashNode(c, ab), proof: [a, c] })).toBe(false)
  })

  it('rejects every consistency proof if events covered by the earlier checkpoint were rewritten', async () => {
    await fc.assert(
      fc.property(trees, ({ size, from, place }) => {
        const leaves = allLeaves.slice(0, size)
        const before = computeRoot(from, readNode)
        const targetIndex = place % from
        const rewritten = [
          leaves.with(targetIndex, Buffer.from('altered')),
          leaves.toSpliced(targetIndex, 1),
          leaves.toSpliced(targetIndex, 0, Buffer.from('inserted')),
        ]
        if (from > 1) {
          rewritten.push([leaves[1]!, leaves[0]!, ...leaves.slice(2)])
        }
        for (const rewrittenLeaves of rewritten.filter(({ length }) => length > from)) {
          const { readNode, tree } = buildTree(rewrittenLeaves)
          const proof = buildConsistencyProof(from, rewrittenLeaves.length, readNode)
          expect(verifyConsistencyProof({ from, to: rewrittenLeaves.length, fromRoot: before, toRoot: tree.root(), proof })).toBe(false)
        }
      }),
    )
  })
})
