import { expect, it } from 'vitest'
import { ownerSentence } from '../src/audit/owner/owner-sentence.js'

it.each([
  ['en', null, 'The owner of room r is anna, from noon at the latest on.'],
  ['en', 'dawn', 'The owner of room r is anna, from a time between dawn and noon on.'],
  ['zh', null, '房间 r 现在的房主是 anna，从 最迟 noon 起，至今仍是。'],
  ['zh', 'dawn', '房间 r 现在的房主是 anna，从 dawn 与 noon 之间 起，至今仍是。'],
] as const)('given an owner whose beginning was not seen (%s, after %s), then the sentence names its bounds', (language, after, said) => {
  const answer = { is: 'owned', owner: 'anna', since: null, sinceWithin: { after, by: 'noon' }, until: null, evidence: [] } as const
  expect(ownerSentence(answer, { roomId: 'r' }, (time) => time, language)).toBe(said)
})
