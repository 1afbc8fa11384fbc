import { expect, it } from 'vitest'
import { listShortfalls } from './decision-counts.js'
import { runLifetime } from './lifetime.js'

it('keeps every invariant in three lifetimes whose erasures and holds succeed', async () => {
  const decisions = []

  for (const seed of [9, 15, 23]) {
    await runLifetime({ seed, atEnd: ({ acceptedDecisions }) => decisions.push(acceptedDecisions) })
  }

  expect(listShortfalls(decisions, { erasures: 2, holds: 3, releases: 1 })).toEqual([])
})
