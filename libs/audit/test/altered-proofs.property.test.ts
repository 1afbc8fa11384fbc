import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { hashLeaf, buildInclusionProof, computeRoot } from '../src/index.js'
import { hashNode } from '../src/merkle/tree.js'
import { buildConsistencyProof, verifyConsistencyProof } from '../src/merkle/proofs.js'
import { buildTree } from './fixtures.js'
import { verifyInclusion } from './support/verify-proofs.js'

// All leaves are distinct, so a proof cannot also be valid for another index, size, or root by coincidence.
const all = Array.from({ length: 150 }, (_, n) => Buffer.from(`leaf ${n}`))
const { readNode } = buildTree(all)
const trees = fc.integer({ min: 2, max: all.length }).chain((size) =>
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

const flipped = (hash: Uint8Array, bit: number): Buffer => {
  const altered = Buffer.from(hash)
  altered[bit >> 3]! ^= 1 << (bit & 7)
  return altered
}

/** Moves the boundary between two hashes by one byte, so that their concatenation stays the same. */
const cutElsewhere = (left: Buffer, right: Buffer): [Buffer, Buffer][] => [
  [Buffer.concat([left, right.subarray(0, 1)]), right.subarray(1)],
  [left.subarray(0, -1), Buffer.concat([left.subarray(-1), right])],
]

const swapped = ([first, second]: readonly Buffer[]): [Buffer, Buffer][] =>
  cutElsewhere(second!, first!).map(([second, first]) => [first, second])

/** Returns variants of a proof in which a hash is altered, removed, inserted, or truncated, or two hashes are swapped. */
const alteredProofs = (proof: readonly Buffer[], bit: number, place: number): Buffer[][] => {
  const at = proof.length === 0 ? 0 : place % proof.length
  const others = [
    [...proof, flipped(proof.at(-1) ?? Buffer.alloc(32), bit)],
    proof.toSpliced(at, 0, Buffer.alloc(32)),
    [Buffer.alloc(32), ...proof],
  ]
  if (proof.length === 0) {
    return others
  }
  others.push(proof.with(at, flipped(proof[at]!, bit)), proof.toSpliced(at, 1), proof.with(at, proof[at]!.subarray(1)))
  others.push([...proof, proof.at(-1)!], proof.with(at, Buffer.concat([proof[at]!, Buffer.of(0)])))
  if (proof.length > 1) {
    others.push(proof.toReversed(), [proof[1]!, proof[0]!, ...proof.slice(2)])
  }
  return others
}

describe('proof verification', () => {
  it('rejects an inclusion proof if any part is altered', () => {
    fc.assert(
      fc.property(trees, ({ size, index, bit, place, other }) => {
        const claim = {
          index,
          size,
          leafHash: hashLeaf(all[index]!),
          proof: buildInclusionProof(index, size, readNode),
          root: computeRoot(size, readNode),
        }
        expect(verifyInclusion(claim)).toBe(true)
        const altered = [
          ...alteredProofs(claim.proof, bit, place).map((proof) => ({ ...claim, proof })),
          { ...claim, root: flipped(claim.root, bit) },
          { ...claim, root: claim.root.subarray(1) },
          { ...claim, leafHash: flipped(claim.leafHash, bit) },
          { ...claim, leafHash: hashLeaf('another') },
          { ...claim, root: computeRoot(size - 1, readNode) },
          ...(other === index ? [] : [{ ...claim, index: other }]),
          ...cutElsewhere(claim.leafHash, claim.proof[0]!).map(([leafHash, first]) => ({
            ...claim,
            leafHash,
            proof: claim.proof.with(0, first),
          })),
          ...cutElsewhere(claim.proof[0]!, claim.leafHash).map(([first, leafHash]) => ({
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

  it('rejects a consistency proof if any part is altered', () => {
    fc.assert(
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
          ...alteredProofs(claim.proof, bit, place).map((proof) => ({ ...claim, proof })),
          { ...claim, fromRoot: flipped(claim.fromRoot, bit) },
          { ...claim, toRoot: flipped(claim.toRoot, bit) },
          { ...claim, fromRoot: claim.toRoot, toRoot: claim.fromRoot },
          { ...claim, from: to },
          ...cutElsewhere(claim.fromRoot, claim.proof[0]!).map(([fromRoot, first]) => ({
            ...claim,
            fromRoot,
            proof: claim.proof.with(0, first),
          })),
          ...(claim.proof.length > 1 ? [...cutElsewhere(claim.proof[0]!, claim.proof[1]!), ...swapped(claim.proof)] : []).map(
            ([first, second]) => ({
              ...claim,
              proof: [first, second, ...claim.proof.slice(2)],
            }),
          ),
        ]
        expect(altered.filter(verifyConsistencyProof)).toEqual([])
      }),
      { numRuns: 500 },
    )
  })

  it('rejects a proof of the wrong length, even if its hashes produce the claimed root', () => {
    const [a, b, c, d, e] = ['a', 'b', 'c', 'd', 'e'].map((leaf) => hashLeaf(leaf)) as [Buffer, Buffer, Buffer, Buffer, Buffer]
    const ab = hashNode(a, b)
    const [three, four] = [hashNode(ab, c), hashNode(ab, hashNode(c, d))]
    expect(verifyConsistencyProof({ from: 3, to: 4, fromRoot: three, toRoot: four, proof: [c, d, ab] })).toBe(true)
    const stretched = { from: 3, to: 4, fromRoot: hashNode(e, three), toRoot: hashNode(e, four), proof: [c, d, ab, e] }
    expect(verifyConsistencyProof(stretched)).toBe(false)
    expect(verifyConsistencyProof({ from: 3, to: 4, fromRoot: c, toRoot: hashNode(c, d), proof: [c, d] })).toBe(false)
    expect(verifyConsistencyProof({ from: 3, to: 4, fromRoot: c, toRoot: c, proof: [] })).toBe(false)
    expect(verifyConsistencyProof({ from: 3, to: 3, fromRoot: three, toRoot: three, proof: [c] })).toBe(false)
    expect(verifyInclusion({ index: 0, size: 1, leafHash: a, root: hashNode(b, a), proof: [b] })).toBe(false)
    expect(verifyInclusion({ index: 1, size: 2, leafHash: b, root: hashNode(c, ab), proof: [a, c] })).toBe(false)
  })

  it('rejects every consistency proof if events covered by the earlier checkpoint were rewritten', () => {
    fc.assert(
      fc.property(trees, ({ size, from, place }) => {
        const leaves = all.slice(0, size)
        const before = computeRoot(from, readNode)
        const at = place % from
        const rewritten = [
          leaves.with(at, Buffer.from('altered')),
          leaves.toSpliced(at, 1),
          leaves.toSpliced(at, 0, Buffer.from('inserted')),
        ]
        if (from > 1) {
          rewritten.push([leaves[1]!, leaves[0]!, ...leaves.slice(2)])
        }
        for (const other of rewritten.filter(({ length }) => length > from)) {
          const { readNode, tree } = buildTree(other)
          const proof = buildConsistencyProof(from, other.length, readNode)
          expect(verifyConsistencyProof({ from, to: other.length, fromRoot: before, toRoot: tree.root(), proof })).toBe(false)
        }
      }),
    )
  })
})
