import { expect, it } from 'vitest'
import { createReadModelFile } from '#index/projectors'
import { type RecordedEvent } from '#store'
import { hashLeaf, toMerkleLeaf, computeRoot } from '../src/index.js'
import { getStoredNodeIndex } from '../src/merkle/tree.js'
import { auditTables, createStoredTreeWriter, createStoredTreeReader } from '../src/log/stored-tree.js'
import { buildTree } from './fixtures.js'
import { buildEvent } from './support/ledger.js'

const buildRecordedEvent = (n: number): RecordedEvent => ({ ...buildEvent(n), stream: 'room-a', revision: n, position: BigInt(n) })
const readRoot = ({ readNode }: ReturnType<typeof createStoredTreeReader>, size: number): Buffer => computeRoot(size, readNode)

it('rolls back the Merkle tree if a batch of events fails midway, and appends the next batch correctly', () => {
  const db = createReadModelFile(':memory:', auditTables)
  const { writeBatch } = createStoredTreeWriter(db, ['room-'])
  const tree = createStoredTreeReader(db)
  const firstBatch = Array.from({ length: 200 }, (_, n) => buildRecordedEvent(n))
  writeBatch(firstBatch)
  const root = readRoot(tree, 200)
  const invalidEvent = { ...buildRecordedEvent(201), id: {} } as unknown as RecordedEvent
  expect(() => writeBatch([buildRecordedEvent(200), invalidEvent])).toThrow(TypeError)
  expect([tree.size(), readRoot(tree, 200)]).toEqual([200, root])

  const nextBatch = [buildRecordedEvent(200), buildRecordedEvent(201)]
  writeBatch(nextBatch)
  const expected = buildTree([...firstBatch, ...nextBatch].map((event) => Buffer.from(toMerkleLeaf(event).leaf)))
  expect(readRoot(tree, 202)).toEqual(expected.tree.root())
  expect(tree.readNode(getStoredNodeIndex(0, 200))).toEqual(hashLeaf(toMerkleLeaf(nextBatch[0]!).leaf))
  expect(readRoot(createStoredTreeReader(db), 202)).toEqual(expected.tree.root())
  db.close()
})

it('rejects a tree size that is invalid or exceeds the number of leaves', () => {
  const db = createReadModelFile(':memory:', auditTables)
  createStoredTreeWriter(db, ['room-']).writeBatch([buildRecordedEvent(0), buildRecordedEvent(1)])
  const { within } = createStoredTreeReader(db)
  expect([0, 1, 2].map(within)).toEqual([0, 1, 2])
  for (const size of [3, -1, 0.5]) {
    expect(() => within(size)).toThrow(RangeError)
  }
  db.close()
})
