import { describe, expect, it } from 'vitest'
import { at, created, fact, ownerChanged, updated } from '../support/fixtures.js'
import { findAnomaliesOfKind, addMilliseconds } from './fixtures.js'

const updateDatedAt = (claimedAt: string, overrides: object = {}) =>
  fact(updated({ roomName: 'x' }), 1000, { recordedAt: at(1000), occurredAt: claimedAt, ...overrides }, { id: 'odd' })

describe('the implausible-time anomaly', () => {
  it("reports both the vendor's timestamp and the time that was used instead", () => {
    const change = fact(
      ownerChanged('anna', 'ben'),
      1000,
      { recordedAt: at(1100), timeSource: 'received', claimedAt: at(3_600_000) },
      { id: 'odd' },
    )
    expect(findAnomaliesOfKind('implausible-time', [fact(created('anna'), 0), change])).toEqual([
      {
        kind: 'implausible-time',
        roomId: 'r',
        life: 1,
        occurredAt: at(1000),
        recordedAt: at(1100),
        knownAt: at(1100),
        type: 'OwnerChanged',
        claimedAt: at(3_600_000),
        eventIds: ['odd'],
      },
    ])
  })

  it.each([
    ['an hour ahead', addMilliseconds(at(1000), 3_600_000)],
    ['a millisecond more than a minute ahead', addMilliseconds(at(1000), 60_001)],
    ['in the year 9999', '9999-12-31T23:59:59.999Z'],
    ['in 1970', '1970-01-01T00:00:00.001Z'],
    ['at the end of 2014', '2014-12-31T23:59:59.999Z'],
  ])('replaces the late-callback anomaly if an earlier release stored a timestamp that is %s', (_, claimedAt) => {
    for (const timeSource of ['eventTime', 'createTime'] as const) {
      expect(findAnomaliesOfKind('implausible-time', [updateDatedAt(claimedAt, { timeSource })])).toMatchObject([
        { claimedAt, occurredAt: at(1000), recordedAt: at(1000), eventIds: ['odd'] },
      ])
      expect(findAnomaliesOfKind('late-callback', [updateDatedAt(claimedAt, { timeSource })])).toEqual([])
    }
  })

  it.each([
    ['exactly one minute ahead', addMilliseconds(at(1000), 60_000), {}],
    ['at the start of 2015', '2015-01-01T00:00:00.000Z', {}],
    ['from our own clock', addMilliseconds(at(1000), 3_600_000), { timeSource: 'observed', source: 'reconciliation' }],
    ['the receipt time', addMilliseconds(at(1000), 3_600_000), { timeSource: 'received' }],
  ])('ignores an event whose timestamp is %s', (_, claimedAt, overrides) => {
    expect(findAnomaliesOfKind('implausible-time', [updateDatedAt(claimedAt, overrides)])).toEqual([])
  })
})
