import { expect, it } from 'vitest'
import { describeOwner } from '../src/audit/owner-sentence.js'

it.each([
  ['en', null, 'The owner of room r is anna, from noon at the latest on.'],
  ['en', 'dawn', 'The owner of room r is anna, from a time between dawn and noon on.'],
  ['zh', null, '房间 r 现在的房主是 anna，从 最迟 noon 起，至今仍是。'],
  ['zh', 'dawn', '房间 r 现在的房主是 anna，从 dawn 与 noon 之间 起，至今仍是。'],
] as const)('states the bounds when the start of an ownership was not observed (%s, after %s)', (language, after, expected) => {
  const ownership = { is: 'owned', owner: 'anna', since: null, sinceWithin: { after, by: 'noon' }, until: null, evidence: [] } as const
  expect(describeOwner(ownership, { roomId: 'r' }, (time) => time, language)).toBe(expected)
})
