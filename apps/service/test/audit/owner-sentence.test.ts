import { expect, it } from 'vitest'
import { describeOwner } from '../../src/audit/owners/owner-sentence.js'

it.each([
  ['en', null, 'The owner of room r is anna, since noon or earlier.'],
  ['en', 'dawn', 'The owner of room r is anna, since some time between dawn and noon.'],
  ['zh', null, '房间 r 现在的房主是 anna，始于 noon 或更早，至今仍是房主。'],
  ['zh', 'dawn', '房间 r 现在的房主是 anna，始于 dawn 与 noon 之间的某个时间，至今仍是房主。'],
] as const)(
  'gives a time range if it is not known exactly when the account became the owner (language: %s, earliest: %s)',
  (language, after, expected) => {
    const ownership = { is: 'owned', owner: 'anna', since: null, sinceWithin: { after, by: 'noon' }, until: null, evidence: [] } as const
    expect(describeOwner(ownership, { roomId: 'r' }, (time) => time, language)).toBe(expected)
  },
)
