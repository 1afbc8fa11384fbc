import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { checkAppend } from '../src/index.js'

const ids = fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f')
const stream = fc.uniqueArray(ids, { maxLength: 6 })
const events = fc.uniqueArray(ids, { maxLength: 4 })
const expectation = fc.oneof(fc.constantFrom('any' as const, 'noStream' as const, 'exists' as const), fc.nat(6))

const check = (expected: 'any' | 'noStream' | 'exists' | number, written: readonly string[], wanted: readonly string[]) =>
  checkAppend(
    expected,
    written.length - 1,
    wanted.map((id) => (written.includes(id) ? written.indexOf(id) : undefined)),
  )

const runs = { numRuns: 2_000 }

it('never allows the same ID twice in a stream', () => {
  fc.assert(
    fc.property(expectation, stream, events, (expected, written, wanted) => {
      const repeated = wanted.filter((id) => written.includes(id))
      expect(check(expected, written, wanted).kind === 'append' && repeated.length > 0).toBe(false)
    }),
    runs,
  )
})

it('recognizes a retried append and returns its original revision, even if other events have been appended in the meantime', () => {
  fc.assert(
    fc.property(expectation, stream, events, stream, (expected, written, wanted, later) => {
      fc.pre(wanted.length > 0 && check(expected, written, wanted).kind === 'append')
      const after = [...written, ...wanted, ...later.filter((id) => !written.includes(id) && !wanted.includes(id))]
      expect(check(expected, after, wanted)).toEqual({ kind: 'idempotent', revision: written.length + wanted.length - 1 })
    }),
    runs,
  )
})

it('treats an append as a retry only if its events are stored consecutively, right after the expected revision', () => {
  fc.assert(
    fc.property(expectation, stream, events, (expected, written, wanted) => {
      const verdict = check(expected, written, wanted)
      if (verdict.kind !== 'idempotent') {
        return
      }
      const start = verdict.revision - wanted.length + 1
      expect(written.slice(start, verdict.revision + 1)).toEqual(wanted)
      const outgrown = expected === 'noStream' || (typeof expected === 'number' && expected !== written.length - 1)
      expect(start).toBe(outgrown ? (expected === 'noStream' ? 0 : expected + 1) : start)
    }),
    runs,
  )
})

it('accepts new events if and only if the expected revision matches', () => {
  fc.assert(
    fc.property(expectation, stream, (expected, written) => {
      const head = written.length - 1
      const holds = { any: true, noStream: head === -1, exists: head >= 0 }[String(expected)] ?? head === expected
      expect(check(expected, written, ['new', 'newer']).kind).toBe(holds ? 'append' : 'conflict')
    }),
    runs,
  )
})
