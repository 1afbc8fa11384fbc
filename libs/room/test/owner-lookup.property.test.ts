import fc from 'fast-check'
import { expect, it } from 'vitest'
import { findOwnerAt } from '../src/index.js'
import { at } from './fixtures.js'
import { hasEvidenceOfOwner, getTimesAroundOwnerChanges, getTrueOwnerAt, vendorHistories } from './vendor-history.js'
import { casesOf } from '../../../test/support/random-cases.js'

it('given a room at the vendor, when up to three changes in a row are lost, then no answer contradicts what was true', () => {
  const answers = new Set<string>()
  fc.assert(
    fc.property(vendorHistories, fc.array(fc.nat(7000), { minLength: 20, maxLength: 20 }), (history, drawn) => {
      const moments = [...drawn.filter((ms) => ms < history.end), ...getTimesAroundOwnerChanges(history)]
      for (const ms of moments) {
        const answer = findOwnerAt(history.ledger.facts, { at: at(ms) })
        const owner = getTrueOwnerAt(history, ms)
        answers.add(answer.is)
        const claims =
          answer.is === 'owned'
            ? hasEvidenceOfOwner(history, ms, true)
            : answer.is === 'destroyed' && (owner === null || hasEvidenceOfOwner(history, ms, false))
        expect([ms, claims ? ('owner' in answer ? answer.owner : null) : owner]).toEqual([ms, owner])
      }
    }),
    { numRuns: casesOf(2000) },
  )
  expect([...answers]).toEqual(expect.arrayContaining(['destroyed', 'owned', 'perhaps-gone', 'uncertain', 'unheard']))
})
