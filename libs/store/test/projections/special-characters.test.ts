import { describe, expect, it } from 'vitest'
import { createdFact, createHistoryFact, projectHistory } from './history.js'

// What EventStoreDB 22.10 stumbles over: its engine takes U+2028 and U+2029 in a body for the end of a line.
describe('characters that EventStoreDB stumbles over', () => {
  const odd = 'a\nb\u0001c%0Ad\u2028e\u2029'

  it('given odd names of keys and accounts, then entries show them as they are', () => {
    const { last, entries } = projectHistory(
      createdFact(0),
      createHistoryFact(1, 'RoomMetadataSet', { entries: { [odd]: odd } }),
      createHistoryFact(2, 'RoomMetadataSet', { entries: { [odd]: 'next' } }),
      createHistoryFact(3, 'RoomAdminsChanged', { change: 'add', admins: [odd] }),
    )
    expect(entries[2]?.changes).toEqual([{ field: `metadata.${odd}`, before: odd, after: 'next', applied: true }])
    expect(last.changes).toEqual([{ field: 'admins', before: [], after: [odd], applied: true }])
  })

  it('given a late create that moves the values to another life, then names stay as they are', () => {
    const { last } = projectHistory(
      createdFact(0),
      createHistoryFact(50, 'RoomMetadataSet', { entries: { [odd]: 'v' } }),
      createdFact(40),
      createHistoryFact(60, 'RoomMetadataDeleted', { keys: [odd] }),
    )
    expect(last.life).toBe(2)
    expect(last.changes).toEqual([{ field: `metadata.${odd}`, before: 'v', after: null, applied: true }])
  })
})
