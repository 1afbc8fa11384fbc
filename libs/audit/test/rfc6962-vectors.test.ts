import { describe, expect, it } from 'vitest'
import { hashLeaf, buildInclusionProof, computeRoot } from '../src/index.js'
import { buildConsistencyProof, verifyConsistencyProof } from '../src/merkle/proofs.js'
import { buildTree } from './fixtures.js'
import { verifyInclusion } from './support/verify-proofs.js'

// The Certificate Transparency project's test vectors, which are the standard check for RFC 6962 implementations.
const leaves = ['', '00', '10', '2021', '3031', '40414243', '5051525354555657', '606162636465666768696a6b6c6d6e6f'].map((toHex) =>
  Buffer.from(toHex, 'hex'),
)
const roots = [
  'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855',
  '6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d',
  'fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125',
  'aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77',
  'd37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7',
  '4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4',
  '76e67dadbcdf1e10e1b74ddc608abd2f98dfb16fbce75277b5232a127f2087ef',
  'ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c',
  '5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328',
]
const a = '96a296d224f285c67bee93c30f8a309157f0daa35dc5b87e410b78630a09cfc7'
const b = '5f083f0a1a33ca076a95279832580db3e0ef4584bdff1f54c8a360f50de3031e'
const c = '6b47aaf29ee3c2af9af889bc1fb9254dabd31177f16232dd6aab035ca39bf6e4'
const d = 'bc1a0643b12e4d2d7c77918f44e0f4f79a838b6cf9ec5b5c283e1f4d88599e6b'
const e = 'ca854ea128ed050b41b35ffc1b87b8eb2bde461e9e3b5596ece6b9d5975a0ae0'
const f = '0ebc5d3437fbe2db158b9f126a1d118e308181031d0a949f8dededebc558ef6a'

const inclusionVectors = [
  { index: 0, size: 1, path: [] },
  { index: 0, size: 8, path: [a, b, c] },
  { index: 5, size: 8, path: [d, e, roots[4]] },
  { index: 2, size: 3, path: [roots[2]] },
  { index: 1, size: 5, path: [roots[1], b, d] },
]
const consistencyVectors = [
  { from: 1, to: 1, path: [] },
  { from: 1, to: 8, path: [a, b, c] },
  { from: 6, to: 8, path: [f, e, roots[4]] },
  { from: 2, to: 5, path: [b, d] },
]

const toHex = (hashes: readonly Buffer[]): string[] => hashes.map((hash) => hash.toString('hex'))
const getExpectedRoot = (size: number): Buffer => Buffer.from(roots[size]!, 'hex')

describe('the Certificate Transparency test vectors', () => {
  const { readNode } = buildTree(leaves)

  it.each(roots.map((expected, size) => ({ size, expected })))('match the root at size $size', ({ size, expected }) => {
    expect(computeRoot(size, readNode).toString('hex')).toBe(expected)
    expect(buildTree(leaves.slice(0, size)).tree.root().toString('hex')).toBe(expected)
  })

  it.each(inclusionVectors)('match the inclusion proof for leaf $index at size $size', ({ index, size, path }) => {
    const proof = buildInclusionProof(index, size, readNode)
    expect(toHex(proof)).toEqual(path)
    expect(verifyInclusion({ index, size, leafHash: hashLeaf(leaves[index]!), proof, root: getExpectedRoot(size) })).toBe(true)
  })

  it.each(consistencyVectors)('match the consistency proof from size $from to size $to', ({ from, to, path }) => {
    const proof = buildConsistencyProof(from, to, readNode)
    expect(toHex(proof)).toEqual(path)
    expect(verifyConsistencyProof({ from, to, fromRoot: getExpectedRoot(from), toRoot: getExpectedRoot(to), proof })).toBe(true)
  })
})
