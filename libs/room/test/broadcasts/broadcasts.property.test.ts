import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { buildBroadcasts, foldRoom, getOwnerTrailItems } from '../../src/index.js'
import { at, created, destroyed, metadataSet, observed, updated } from '../support/fixtures.js'
import { arbitraryLedgers, withStatistics } from '../support/ledgers.js'
import { referenceBroadcasts } from '../reference/broadcasts.js'
import { arbitraryVendorHistories } from '../support/vendor-history.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

describe('buildBroadcasts', () => {
  it('matches the reference implementation for lost, late, simultaneous, and duplicate events', async () => {
    await fc.assert(
      fc.property(arbitraryLedgers, (ledgerFacts) => {
        const facts = ledgerFacts.map(withStatistics)
        const rows = buildBroadcasts('r', foldRoom([...facts, ...facts.filter((_, index) => index % 3 === 0)])).map(
          ({ roomId: _id, statisticsSource: _source, recordedAt: _at, category: _category, isTakedown: _isTakedown, ending, ...row }) => ({
            ...row,
            hasEnding: ending !== null,
          }),
        )
        expect(rows).toEqual(referenceBroadcasts(facts).map((row) => ({ ...row, hasEnding: row.status === 'ended' })))
      }),
      { numRuns: scaleCaseCount(2000) },
    )
  })

  it('sets recordedAt to the recording time of the next RoomCreated event if the destroy callback was lost', () => {
    const rows = buildBroadcasts('r', foldRoom([created('anna').at(0), created('ben').at(5_000)]))
    expect(rows[0]).toMatchObject({ cause: 'Superseded', recordedAt: at(5_000) })
  })

  it.each([
    [
      'a late create takes its destroy event away',
      [created('anna').at(0), created('ben').at(5_000, { timeSource: 'createTime' }), destroyed().at(5_800)],
      created('carla').at(5_300, { recordedAt: at(900_000) }),
    ],
    [
      'a late destroy shows that its cause belongs to a broadcast whose create callback was lost',
      [created('anna').at(0), destroyed(null).at(1_000), updated({}).at(90_000), destroyed().at(130_000, { timeSource: 'received' })],
      destroyed().at(120_000, { recordedAt: at(900_000) }),
    ],
    [
      "a late callback moves a check's destroy to the next broadcast",
      [
        created('anna').at(0),
        created('ben').at(5_000, { timeSource: 'createTime' }),
        destroyed(null).at(5_800, { source: 'reconciliation' }),
      ],
      destroyed().at(7_000, { recordedAt: at(900_000) }),
    ],
  ])('advances the recordedAt of an earlier broadcast if %s', (_, facts, lateFact) => {
    const [before] = buildBroadcasts('r', foldRoom(facts))
    const [after] = buildBroadcasts('r', foldRoom([...facts, lateFact]))

    expect(after.cause).not.toBe(before.cause)
    expect(after.recordedAt).toBe(at(900_000))
  })

  it('advances the recordedAt of the first broadcast if a late check precedes it', () => {
    const facts = [metadataSet({ score: '1' }).at(1_300), created('anna').at(2_000, { timeSource: 'createTime' }), updated({}).at(3_000)]
    const check = observed(false).at(300, { source: 'reconciliation', timeSource: 'observed', recordedAt: at(900_000) })

    expect(buildBroadcasts('r', foldRoom([...facts, check]))[0].recordedAt).toBe(at(900_000))
  })

  it('advances the recordedAt of a broadcast that a metadata change after its end makes uncertain', () => {
    const facts = [created('anna').at(0), destroyed().at(10_000), metadataSet({ score: '1' }).at(20_000)]

    expect(buildBroadcasts('r', foldRoom(facts))).toMatchObject([{ uncertain: true, recordedAt: at(20_000) }])
  })

  it('advances the recordedAt of a broadcast whenever an event changes it or its owner trail', async () => {
    const describeRows = (facts) => {
      const state = foldRoom(facts)
      return buildBroadcasts('r', state).map((row) => ({
        ...row,
        trail: getOwnerTrailItems(state).filter(({ life }) => life === row.life),
      }))
    }
    await fc.assert(
      fc.property(arbitraryLedgers, (facts) => {
        fc.pre(facts.length > 0)
        const before = describeRows(facts.slice(0, -1))
        const unmarked = describeRows(facts).filter((row) => row.recordedAt < facts.at(-1)!.metadata.recordedAt)
        expect(before).toEqual(expect.arrayContaining(unmarked))
      }),
      { numRuns: scaleCaseCount(2000) },
    )
  })

  it('returns owner periods that add up to the duration whenever the duration is known', async () => {
    await fc.assert(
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
