import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { markResolvedGaps, StatementAuthors } from '../../src/coverage/statements.js'

const span = fc.tuple(fc.nat(12), fc.nat(6)).map(([from, length]) => ({ from, to: from + length }))
const gap = fc.tuple(span, fc.constantFrom('declared', 'not-running')).map(([period, cause]) => ({ ...period, cause }))
const statement = fc.tuple(span, fc.array(gap, { maxLength: 3 })).map(([period, gaps]) => ({
  ...period,
  gaps,
  kind: gaps.length > 0 ? 'resolved' : 'declared',
}))
const contains = (outer, inner) => outer.from <= inner.from && inner.to <= outer.to

const declareGaps = (count: number) => {
  const gaps = Array.from({ length: count }, (_, index) => ({ from: 2 * index, to: 2 * index + 1, cause: 'declared' }))
  return { gaps, statements: gaps.map(({ from, to }) => ({ from, to, kind: 'declared', gaps: [], at: from, position: BigInt(from) })) }
}

it('marks a gap with the first resolution that covers it after its last declaration', async () => {
  await fc.assert(
    fc.property(fc.array(gap), fc.array(statement), (gaps, unplaced) => {
      const statements = unplaced.map((each, index) => ({ ...each, at: index, position: BigInt(index) }))
      const expected = gaps.map((each) => {
        const declared = statements.findLastIndex(
          (other) => each.cause === 'declared' && other.kind === 'declared' && contains(each, other),
        )
        return statements.slice(declared + 1).find((other) => other.gaps.some((old) => old.cause === each.cause && contains(old, each)))?.at
      })
      expect(markResolvedGaps(gaps, statements).map(({ resolvedAt }) => resolvedAt)).toEqual(expected)
    }),
    { seed: 1, numRuns: 500 },
  )
})

it('does not compare each gap with each statement', () => {
  const { gaps, statements } = declareGaps(1_000)
  let reads = 0
  const counted = statements.map((each) => new Proxy(each, { get: (target, name) => ((reads += 1), target[name]) }))

  markResolvedGaps(gaps, counted)

  expect(reads).toBeLessThan(100_000)
})

it('lets other work run while it looks up the authors of many gaps', async () => {
  const { gaps, statements } = declareGaps(3_000)
  let hasOtherWorkRun = false
  setImmediate(() => (hasOtherWorkRun = true))

  await new StatementAuthors(createMemoryStore()).describe(gaps, statements)

  expect(hasOtherWorkRun).toBe(true)
})
