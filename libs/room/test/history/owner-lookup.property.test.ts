import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { findOwnerAt } from '../../src/index.js'
import { at } from '../support/fixtures.js'
import { hasEvidenceOfOwner, getTimesAroundOwnerChanges, getTrueOwnerAt, arbitraryVendorHistories } from '../support/vendor-history.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

it('returns an owner that matches the evidence, even if up to three owner-change callbacks in a row are lost', async () => {
  const resultKinds = new Set<string>()
  await fc.assert(
    fc.property(arbitraryVendorHistories, fc.array(fc.nat(7000), { minLength: 20, maxLength: 20 }), (history, randomTimes) => {
      const queryTimes = [...randomTimes.filter((ms) => ms < history.end), ...getTimesAroundOwnerChanges(history)]
      for (const ms of queryTimes) {
        const result = findOwnerAt(history.ledger.facts, { at: at(ms) })
        const owner = getTrueOwnerAt(history, ms)
        resultKinds.add(result.is)
        const mustMatchTruth =
          result.is === 'owned'
            ? hasEvidenceOfOwner(history, ms, true)
            : result.is === 'destroyed' && (owner === null || hasEvidenceOfOwner(history, ms, false))
        expect([ms, mustMatchTruth ? ('owner' in result ? result.owner : null) : owner]).toEqual([ms, owner])
      }
    }),
    { numRuns: scaleCaseCount(2000) },
  )
  expect([...resultKinds]).toEqual(expect.arrayContaining(['destroyed', 'owned', 'perhaps-gone', 'uncertain', 'unheard']))
})
