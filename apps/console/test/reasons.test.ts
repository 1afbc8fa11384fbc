import { expect, it } from 'vitest'
import { toChineseReason } from '../src/texts/reasons.js'

it('names the fields of a callback that are wrong', () => {
  expect(toChineseReason('invalid-fields', 'RoomInfo is required; EventType must be Online or Offline')).toBe(
    '以下字段缺失或无效：RoomInfo、EventType',
  )
})

it('has a Chinese text for a code of a later release', () => {
  expect(toChineseReason('new-code', 'a new reason')).toBe('其他原因。')
})
