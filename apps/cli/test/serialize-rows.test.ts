import { expect, it } from 'vitest'
import { serializeRows } from '../src/sync/serialize-rows.js'

it.each([
  ['an unpaired surrogate', { roomName: '\ud83d😀' }, { room_name: '\ufffd😀' }],
  ['U+0000 in a nested key', { metadata: { 'myKey\0': '\\u0000' } }, { metadata: { 'myKey\ufffd': '\\u0000' } }],
  ['a year after 9999', { claimedAt: '+058000-01-01T00:00:00.000Z' }, { claimed_at: '58000-01-01T00:00:00.000Z' }],
  ['a year before 1', { claimedAt: '-000001-01-01T00:00:00.000Z', reason: '-1' }, { claimed_at: '-infinity', reason: '-1' }],
])('serializeRows makes %s acceptable to PostgreSQL', (_, item, row) => {
  expect(JSON.parse(serializeRows([item]))).toEqual([row])
})
