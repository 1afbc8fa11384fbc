import { describe, expect, it } from 'vitest'
import { currentSchemaVersion, toRoomEvent } from '../src/index.js'
import { created } from './fixtures.js'

describe('reading an event of another version', () => {
  const stored = (schema: number) => created('anna').at(0, { schema }, { id: 'e-9' })
  it("given one of today's shape, when read, then nothing of it is changed", () => {
    const event = stored(currentSchemaVersion)
    expect(toRoomEvent(event)).toEqual(event)
  })
  it('given one of a newer version, when read, then reading stops and says what to do', () => {
    const newer = stored(currentSchemaVersion + 1)
    expect(() => toRoomEvent(newer)).toThrow(`Event e-9 has schema version ${currentSchemaVersion + 1}`)
    expect(() => toRoomEvent(newer)).toThrow('Upgrade Room Ledger')
  })
})
