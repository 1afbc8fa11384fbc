import { expect, it } from 'vitest'
import { createReadModelFile } from '#index/derived'
import { type RecordedEvent } from '#store'
import { hashLeaf, toMerkleLeaf, computeRoot } from '../src/index.js'
import { getStoredNodeIndex } from '../src/merkle/tree.js'
import { auditTables, createStoredTreeWriter, createStoredTreeReader } from '../src/log/stored-tree.js'
import { buildTree } from './fixtures.js'
import { buildEvent } from './support/ledger.js'

const event = (n: number): RecordedEvent => ({ ...buildEvent(n), stream: 'room-a', revision: n, position: BigInt(n) })
const rootOf = ({ readNode }: ReturnType<typeof createStoredTreeReader>, size: number): Buffer => computeRoot(size, readNode)

it('rolls back the Merkle tree if a batch of events fails midway, and appends the next batch correctly', () => {
  const db = createReadModelFile(':memory:', auditTables)
  const { writeBatch } = createStoredTreeWriter(db, ['room-'])
  const tree = createStoredTreeReader(db)
  const first = Array.from({ length: 200 }, (_, n) => event(n))
  writeBatch(first)
  const root = rootOf(tree, 200)
  const broken = { ...event(201), id: {} } as unknown as RecordedEvent
  expect(() => writeBatch([event(200), broken])).toThrow(TypeError)
  expect([tree.size(), rootOf(tree, 200)]).toEqual([200, root])

  const next = [event(200), event(201)]
  writeBatch(next)
  const byHand = buildTree([...first, ...next].map((one) => Buffer.from(toMerkleLeaf(one).leaf)))
  expect(rootOf(tree, 202)).toEqual(byHand.tree.root())
  expect(tree.readNode(getStoredNodeIndex(0, 200))).toEqual(hashLeaf(toMerkleLeaf(next[0]!).leaf))
  expect(rootOf(createStoredTreeReader(db), 202)).toEqual(byHand.tree.root())
  db.close()
})

it('rejects a tree size that is invalid or exceeds the number of leaves', () => {
  const db = createReadModelFile(':memory:', auditTables)
  createStoredTreeWriter(db, ['room-']).writeBatch([event(0), event(1)])
  const { within } = createStoredTreeReader(db)
  expect([0, 1, 2].map(within)).toEqual([0, 1, 2])
  for (const size of [3, -1, 0.5]) {
    expect(() => within(size)).toThrow(RangeError)
  }
  db.close()
})
