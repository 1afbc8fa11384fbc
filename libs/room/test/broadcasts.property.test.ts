import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { buildBroadcasts, foldRoom } from '../src/index.js'
import { at, created } from './fixtures.js'
import { arbitraryLedgers, withTotals } from './ledgers.js'
import { referenceBroadcasts } from './reference/broadcasts.js'
import { vendorHistories } from './vendor-history.js'
import { casesOf } from '../../../test/support/random-cases.js'

describe('what the lives of a room came to', () => {
  it('given 2,000 ledgers with lost, late, tied and doubled facts, then each life has the row that the contract says', () => {
    fc.assert(
      fc.property(arbitraryLedgers, (all) => {
        const told = all.map(withTotals)
        const rows = buildBroadcasts('r', foldRoom([...told, ...told.filter((_, index) => index % 3 === 0)])).map(
          ({ roomId: _id, statisticsSource: _source, recordedAt: _at, ...row }) => row,
        )
        expect(rows).toEqual(referenceBroadcasts(told))
      }),
      { numRuns: casesOf(2000) },
    )
  })

  it('given a life whose destroy was lost, then its row is as new as the create that ended it', () => {
    const rows = buildBroadcasts('r', foldRoom([created('anna').at(0), created('ben').at(5_000)]))
    expect(rows[0]).toMatchObject({ cause: 'Superseded', recordedAt: at(5_000) })
  })

  it('given a room at the vendor, then the times of its owners add up to each broadcast that is known whole', () => {
    fc.assert(
      fc.property(vendorHistories, ({ ledger }) => {
        for (const { seconds, owners } of buildBroadcasts('r', ledger).filter((broadcast) => broadcast.seconds !== null)) {
          const sum = owners.reduce((ms, owner) => ms + Math.round(owner.seconds! * 1000), 0)
          expect(sum).toBe(Math.round(seconds! * 1000))
        }
      }),
      { numRuns: casesOf(500) },
    )
  })
})
