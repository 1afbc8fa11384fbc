import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { buildBroadcasts, foldRoom } from '../src/index.js'
import { at, created } from './fixtures.js'
import { arbitraryLedgers, withStatistics } from './ledgers.js'
import { referenceBroadcasts } from './reference/broadcasts.js'
import { arbitraryVendorHistories } from './vendor-history.js'
import { scaleCaseCount } from '../../../test/support/random-cases.js'

describe('buildBroadcasts', () => {
  it('matches the reference implementation for lost, late, simultaneous, and duplicate events', () => {
    fc.assert(
      fc.property(arbitraryLedgers, (ledgerFacts) => {
        const facts = ledgerFacts.map(withStatistics)
        const rows = buildBroadcasts('r', foldRoom([...facts, ...facts.filter((_, index) => index % 3 === 0)])).map(
          ({ roomId: _id, statisticsSource: _source, recordedAt: _at, ...row }) => row,
        )
        expect(rows).toEqual(referenceBroadcasts(facts))
      }),
      { numRuns: scaleCaseCount(2000) },
    )
  })

  it('sets recordedAt to the recording time of the next RoomCreated event if the destroy callback was lost', () => {
    const rows = buildBroadcasts('r', foldRoom([created('anna').at(0), created('ben').at(5_000)]))
    expect(rows[0]).toMatchObject({ cause: 'Superseded', recordedAt: at(5_000) })
  })

  it('returns owner periods that add up to the duration whenever the duration is known', () => {
    fc.assert(
      fc.property(arbitraryVendorHistories, ({ ledger }) => {
        for (const { seconds, owners } of buildBroadcasts('r', ledger).filter((broadcast) => broadcast.seconds !== null)) {
          const sum = owners.reduce((ms, owner) => ms + Math.round(owner.seconds! * 1000), 0)
          expect(sum).toBe(Math.round(seconds! * 1000))
        }
      }),
      { numRuns: scaleCaseCount(500) },
    )
  })
})
