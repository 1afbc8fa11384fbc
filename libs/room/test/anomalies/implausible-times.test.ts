import { describe, expect, it } from 'vitest'
import { at, created, fact, ownerChanged, updated } from '../fixtures.js'
import { findAnomaliesOfKind, addMilliseconds } from './fixtures.js'

const told = (claimedAt: string, more: object = {}) =>
  fact(updated({ roomName: 'x' }), 1000, { recordedAt: at(1000), occurredAt: claimedAt, ...more }, { id: 'odd' })

describe('times that cannot be', () => {
  it('given a fact whose claimed time was not believed, then it is shown with that time, where it counts', () => {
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
    ['of the year 9999', '9999-12-31T23:59:59.999Z'],
    ['of 1970', '1970-01-01T00:00:00.001Z'],
    ['of the end of 2014', '2014-12-31T23:59:59.999Z'],
  ])('given a fact of an older version whose time is %s, then it is shown as of its receipt, and not as late', (_, claimedAt) => {
    for (const timeSource of ['eventTime', 'createTime'] as const) {
      expect(findAnomaliesOfKind('implausible-time', [told(claimedAt, { timeSource })])).toMatchObject([
        { claimedAt, occurredAt: at(1000), recordedAt: at(1000), eventIds: ['odd'] },
      ])
      expect(findAnomaliesOfKind('late-callback', [told(claimedAt, { timeSource })])).toEqual([])
    }
  })

  it.each([
    ['a minute ahead', addMilliseconds(at(1000), 60_000), {}],
    ['long past', '2015-01-01T00:00:00.000Z', {}],
    ['ours, by a clock that was set', addMilliseconds(at(1000), 3_600_000), { timeSource: 'observed', source: 'reconciliation' }],
    ['that of the receipt', addMilliseconds(at(1000), 3_600_000), { timeSource: 'received' }],
  ])('given a fact whose time is %s, then there is none', (_, claimedAt, more) => {
    expect(findAnomaliesOfKind('implausible-time', [told(claimedAt, more)])).toEqual([])
  })
})
