import { copyFileSync, existsSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { createMemoryStore } from '../../store/test/support/memory-store.js'
import { openAuditLog } from './support/open-audit-log.js'
import {
  expectCaughtUp,
  createTestDirectory,
  startAuditLog,
  computeExpectedLeafHashes,
  appendToStreams,
  computeExpectedRoot,
  buildEvent,
  openTestStore,
  streams,
} from './support/ledger.js'
import { verifyConsistencyProof } from '../src/merkle/proofs.js'
import { verifyInclusion } from './support/verify-proofs.js'
import { scaleCaseCount } from '../../../test/support/runner/random-cases.js'

const auditedStreams = ['room-a', 'room-b', 'callbackQuarantine-x', 'callbackKept-y', 'auditAccess', 'erasures']
const unauditedStreams = ['roomHistory-a', 'ownerTrail-a', 'consumers-1', 'auditCheckpoints', 'auditKeys', 'auditAccessToo', 'erasures-1']

describe('the audit log', () => {
  it('adds only events from audited streams to the Merkle tree, in recording order', async () => {
    const store = await openTestStore()
    const auditLog = await startAuditLog(store)
    const ids = await appendToStreams(store, ...auditedStreams, ...unauditedStreams, ...auditedStreams.toReversed(), ...unauditedStreams)
    await expectCaughtUp(auditLog)
    const { size, root } = await computeExpectedRoot(store)
    expect([auditLog.status().size, auditLog.root(size)]).toEqual([size, root])
    expect(size).toBe(12)
    expect(ids.map((id) => auditLog.indexOf(id))).toEqual([
      0,
      1,
      2,
      3,
      4,
      5,
      ...unauditedStreams.map(() => undefined),
      6,
      7,
      8,
      9,
      10,
      11,
      ...unauditedStreams.map(() => undefined),
    ])
    expect((await computeExpectedLeafHashes(store)).every((hash, index) => hash.equals(auditLog.leafHash(index)))).toBe(true)
  })

  it('builds valid proofs for every tree size up to 40, and rejects out-of-range arguments', async () => {
    const store = createMemoryStore()
    const auditLog = await startAuditLog(store)
    await appendToStreams(store, ...Array.from({ length: 40 }, (_, n) => `room-${n % 3}`))
    await expectCaughtUp(auditLog)
    for (let size = 1; size <= 40; size += 1) {
      const root = auditLog.root(size)
      for (let index = 0; index < size; index += 1) {
        expect(verifyInclusion({ index, size, leafHash: auditLog.leafHash(index), proof: auditLog.inclusion(index, size), root })).toBe(
          true,
        )
      }
      for (let from = 1; from <= size; from += 1) {
        expect(
          verifyConsistencyProof({ from, to: size, fromRoot: auditLog.root(from), toRoot: root, proof: auditLog.consistency(from, size) }),
        ).toBe(true)
      }
    }
    expect(() => auditLog.root(41)).toThrow(RangeError)
    expect(() => auditLog.root(1.5)).toThrow(RangeError)
    expect(() => auditLog.leafHash(40)).toThrow(RangeError)
    expect(() => auditLog.leafHash(-1)).toThrow(RangeError)
    expect(() => auditLog.inclusion(3, 41)).toThrow(RangeError)
    expect(() => auditLog.inclusion(3, 3)).toThrow(RangeError)
    expect(() => auditLog.consistency(4, 3)).toThrow(RangeError)
    expect(auditLog.indexOf('nobody')).toBeUndefined()
  })

  it('finds events whose IDs are not lowercase UUIDs', async () => {
    const store = createMemoryStore()
    const auditLog = await startAuditLog(store)
    const ids = ['0F2C6F0E-6A51-5C0B-9A44-3F0A7F1D5B7E', '0f2c6f0e-6a51-5c0b-9a44-3f0a7f1d5b7e', 'not a UUID', 'é']
    for (const [n, id] of ids.entries()) {
      await store.append(`room-${n}`, [buildEvent(n, id)], 'noStream')
    }
    await expectCaughtUp(auditLog)
    expect(ids.map((id) => auditLog.indexOf(id))).toEqual([0, 1, 2, 3])
  })
})

describe('a reopened audit log', () => {
  const setUp = async () => {
    const store = await openTestStore()
    await appendToStreams(store, ...Array.from({ length: 300 }, (_, n) => `room-${n % 7}`))
    const file = join(createTestDirectory(), 'deep', 'audit.db')
    const auditLog = await startAuditLog(store, { file })
    await expectCaughtUp(auditLog)
    await auditLog.stop()
    return { store, file }
  }

  it('serves queries from its existing file immediately, and then indexes new events', async () => {
    const { store, file } = await setUp()
    const before = await computeExpectedRoot(store)
    const auditLog = await startAuditLog(store, { file })
    expect(auditLog.root(300)).toEqual(before.root)
    await appendToStreams(store, 'room-new', 'erasures')
    await expectCaughtUp(auditLog)
    expect(auditLog.root(302)).toEqual((await computeExpectedRoot(store)).root)
    expect(auditLog.root(300)).toEqual(before.root)
    expect(auditLog.messages).toEqual([])
  })

  const executeSql = (file: string, sql: string): void => {
    const db = new DatabaseSync(file)
    db.exec(sql)
    db.close()
  }
  it.each<[string, (file: string) => void]>([
    ['is missing', (file) => rmSync(file)],
    ['is not a database', (file) => writeFileSync(file, 'no database at all, but long enough to be taken for one\n'.repeat(99))],
    ['is truncated', (file) => truncateSync(file, 4096 * 2)],
    ['has another format version', (file) => executeSql(file, 'PRAGMA user_version = 99')],
    ['has an altered node', (file) => executeSql(file, 'UPDATE nodes SET hashes = zeroblob(4096) WHERE chunk = 1')],
    ['has the wrong size', (file) => executeSql(file, 'UPDATE tree SET size = 299')],
  ])('is rebuilt with the same root hash if its file %s', async (_, damage) => {
    const { store, file } = await setUp()
    damage(file)
    const auditLog = await startAuditLog(store, { file })
    await expectCaughtUp(auditLog)
    expect(auditLog.root(300)).toEqual((await computeExpectedRoot(store)).root)
  })

  it('is rebuilt if its file belongs to another ledger', async () => {
    const { file } = await setUp()
    const store = await openTestStore()
    await appendToStreams(store, 'room-a', 'room-b')
    const auditLog = await startAuditLog(store, { file })
    await expectCaughtUp(auditLog)
    expect(auditLog.messages.join()).toContain('another log')
    expect([auditLog.status().size, auditLog.root(2)]).toEqual([2, (await computeExpectedRoot(store)).root])
  })

  it('has the correct root hash after any sequence of batches, stops, crashes, and rebuilds', async () => {
    const stepArbitrary = fc.oneof(
      {
        weight: 6,
        arbitrary: fc.record({
          kind: fc.constant('record' as const),
          streams: fc.array(fc.constantFrom(...auditedStreams, ...unauditedStreams), { maxLength: 30 }),
        }),
      },
      { weight: 2, arbitrary: fc.record({ kind: fc.constantFrom('stop' as const, 'kill' as const, 'rebuild' as const) }) },
    )
    await fc.assert(
      fc.property(fc.array(stepArbitrary, { maxLength: 12 }), fc.integer({ min: 1, max: 40 }), async (steps, batchSize) => {
        const store = createMemoryStore()
        let file = join(createTestDirectory(), 'audit.db')
        let auditLog = await openAuditLog({ store, file, streams, batchSize })
        await auditLog.start()
        for (const step of steps) {
          if (step.kind === 'record') {
            await appendToStreams(store, ...step.streams)
          } else if (step.kind === 'rebuild') {
            await auditLog.rebuild()
          } else {
            // Simulate a crash by copying the files while the database is still open.
            const crashCopy = join(createTestDirectory(), 'audit.db')
            if (step.kind === 'kill') {
              for (const suffix of ['', '-wal']) {
                if (existsSync(file + suffix)) {
                  copyFileSync(file + suffix, crashCopy + suffix)
                }
              }
            }
            await auditLog.stop()
            if (step.kind === 'kill') {
              file = crashCopy
            }
            auditLog = await openAuditLog({ store, file, streams, batchSize })
            await auditLog.start()
          }
        }
        await expectCaughtUp(auditLog)
        const { size, root } = await computeExpectedRoot(store)
        expect([auditLog.status().size, auditLog.root(size)]).toEqual([size, root])
        await auditLog.stop()
      }),
      { numRuns: scaleCaseCount(40) },
    )
  })
})
