import { describe, expect, it } from 'vitest'
import { createdFact, createHistoryFact, projectHistory } from './history.js'

// The projection engine in EventStoreDB 22.10 treats U+2028 and U+2029 in an event body as line terminators.
describe('characters that EventStoreDB mishandles', () => {
  const specialText = 'a\nb\u0001c%0Ad\u2028e\u2029'

  it('are preserved in metadata keys and account names', () => {
    const { last, entries } = projectHistory(
      createdFact(0),
      createHistoryFact(1, 'RoomMetadataSet', { entries: { [specialText]: specialText } }),
      createHistoryFact(2, 'RoomMetadataSet', { entries: { [specialText]: 'next' } }),
      createHistoryFact(3, 'RoomAdminsChanged', { change: 'add', admins: [specialText] }),
    )
    expect(entries[2]?.changes).toEqual([{ field: `metadata.${specialText}`, before: specialText, after: 'next', applied: true }])
    expect(last.changes).toEqual([{ field: 'admins', before: [], after: [specialText], applied: true }])
  })

  it('are preserved in metadata keys when a room is recreated and its RoomCreated event arrives out of order', () => {
    const { last } = projectHistory(
      createdFact(0),
      createHistoryFact(50, 'RoomMetadataSet', { entries: { [specialText]: 'v' } }),
      createdFact(40),
      createHistoryFact(60, 'RoomMetadataDeleted', { keys: [specialText] }),
    )
    expect(last.life).toBe(2)
    expect(last.changes).toEqual([{ field: `metadata.${specialText}`, before: 'v', after: null, applied: true }])
  })
})
