import { expect, it } from 'vitest'
import { findFirstSentence } from '../src/audit/first-sentence.js'

it.each([
  ['The owner of room show was ann, since 2026-03-26T17:29:16.500Z.', ' A gap may hide a change.', ['show', 'ann']],
  ['The owner of room No. 5 was J. Smith, since noon.', ' A gap may hide a change.', ['No. 5', 'J. Smith']],
  ['房间 show 的房主是 安。娜，至今仍是房主。', '记录有缺口。', ['show', '安。娜']],
  ['The ledger has no record of room show.', '', ['show']],
])('ends the first sentence after "%s"', (first, rest, names) => {
  expect(findFirstSentence(first + rest, names)).toBe(first)
})
