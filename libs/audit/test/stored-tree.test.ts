import { expect, it } from 'vitest'
import { createDerivedFile } from '#index/derived'
import { type RecordedEvent } from '#store'
import { hashLeaf, leafOf, rootAt } from '../src/index.js'
import { storedIndex } from '../src/merkle/tree.js'
import { auditTables, growStoredTree, readStoredTree } from '../src/log/stored-tree.js'
import { grown } from './given.js'
import { someEvent } from './support/ledger.js'

const event = (n: number): RecordedEvent => ({ ...someEvent(n), stream: 'room-a', revision: n, position: BigInt(n) })
const rootOf = ({ readNode }: ReturnType<typeof readStoredTree>, size: number): Buffer => rootAt(size, readNode)

it('given a batch that fails in the middle, then nothing of it is kept, and the next batch finds the tree complete', () => {
  const db = createDerivedFile(':memory:', auditTables)
  const { take } = growStoredTree(db, ['room-'])
  const tree = readStoredTree(db)
  const first = Array.from({ length: 200 }, (_, n) => event(n))
  take(first)
  const root = rootOf(tree, 200)
  const broken = { ...event(201), id: {} } as unknown as RecordedEvent
  expect(() => take([event(200), broken])).toThrow(TypeError)
  expect([tree.size(), rootOf(tree, 200)]).toEqual([200, root])

  const next = [event(200), event(201)]
  take(next)
  const byHand = grown([...first, ...next].map((one) => Buffer.from(leafOf(one).leaf)))
  expect(rootOf(tree, 202)).toEqual(byHand.tree.root())
  expect(tree.readNode(storedIndex(0, 200))).toEqual(hashLeaf(leafOf(next[0]!).leaf))
  expect(rootOf(readStoredTree(db), 202)).toEqual(byHand.tree.root())
  db.close()
})

it('given a size, then it is taken when the tree has so many leaves, and refused when it has not or none could', () => {
  const db = createDerivedFile(':memory:', auditTables)
  growStoredTree(db, ['room-']).take([event(0), event(1)])
  const { within } = readStoredTree(db)
  expect([0, 1, 2].map(within)).toEqual([0, 1, 2])
  for (const size of [3, -1, 0.5]) expect(() => within(size)).toThrow(RangeError)
  db.close()
})
