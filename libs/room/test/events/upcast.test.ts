import { describe, expect, it } from 'vitest'
import { currentSchemaVersion, toRoomEvent } from '../../src/index.js'
import { created } from '../support/fixtures.js'

describe('toRoomEvent', () => {
  const buildStoredEvent = (schema: number) => created('anna').at(0, { schema }, { id: 'e-9' })
  it('does not change an event that already has the current schema version', () => {
    const event = buildStoredEvent(currentSchemaVersion)
    expect(toRoomEvent(event)).toEqual(event)
  })
  it('rejects a newer schema version and tells the user to upgrade', () => {
    const newer = buildStoredEvent(currentSchemaVersion + 1)
    expect(() => toRoomEvent(newer)).toThrow(`Event e-9 has schema version ${currentSchemaVersion + 1}`)
    expect(() => toRoomEvent(newer)).toThrow('Upgrade Room Ledger')
  })
})
