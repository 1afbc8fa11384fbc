import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { checkAppend } from '../../src/index.js'

const ids = fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f')
const stream = fc.uniqueArray(ids, { maxLength: 6 })
const events = fc.uniqueArray(ids, { maxLength: 4 })
const expectation = fc.oneof(fc.constantFrom('any' as const, 'noStream' as const, 'exists' as const), fc.nat(6))

const check = (expected: 'any' | 'noStream' | 'exists' | number, storedIds: readonly string[], newIds: readonly string[]) =>
  checkAppend(
    expected,
    storedIds.length - 1,
    newIds.map((id) => (storedIds.includes(id) ? storedIds.indexOf(id) : undefined)),
  )

const runOptions = { numRuns: 2_000 }

it('never allows the same ID twice in a stream', async () => {
  await fc.assert(
    fc.property(expectation, stream, events, (expected, storedIds, newIds) => {
      const duplicateIds = newIds.filter((id) => storedIds.includes(id))
      expect(check(expected, storedIds, newIds).kind === 'append' && duplicateIds.length > 0).toBe(false)
    }),
    runOptions,
  )
})

it('recognizes a retried append and returns its original revision, even if other events have been appended in the meantime', async () => {
  await fc.assert(
    fc.property(expectation, stream, events, stream, (expected, storedIds, newIds, laterIds) => {
      fc.pre(newIds.length > 0 && check(expected, storedIds, newIds).kind === 'append')
      const after = [...storedIds, ...newIds, ...laterIds.filter((id) => !storedIds.includes(id) && !newIds.includes(id))]
      expect(check(expected, after, newIds)).toEqual({ kind: 'idempotent', revision: storedIds.length + newIds.length - 1 })
    }),
    runOptions,
  )
})

it('treats an append as a retry only if its events are stored consecutively, right after the expected revision', async () => {
  await fc.assert(
    fc.property(expectation, stream, events, (expected, storedIds, newIds) => {
      const verdict = check(expected, storedIds, newIds)
      if (verdict.kind !== 'idempotent') {
        return
      }
      const start = verdict.revision - newIds.length + 1
      expect(storedIds.slice(start, verdict.revision + 1)).toEqual(newIds)
      const isExpectationStale = expected === 'noStream' || (typeof expected === 'number' && expected !== storedIds.length - 1)
      expect(start).toBe(isExpectationStale ? (expected === 'noStream' ? 0 : expected + 1) : start)
    }),
    runOptions,
  )
})

it('accepts new events if and only if the expected revision matches', async () => {
  await fc.assert(
    fc.property(expectation, stream, (expected, storedIds) => {
      const head = storedIds.length - 1
      const isExpectationMet = { any: true, noStream: head === -1, exists: head >= 0 }[String(expected)] ?? head === expected
      expect(check(expected, storedIds, ['new', 'newer']).kind).toBe(isExpectationMet ? 'append' : 'conflict')
    }),
    runOptions,
  )
})
