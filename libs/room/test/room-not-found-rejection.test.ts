import { describe, expect, it } from 'vitest'
import { foldRoom, needsReconciliation, readRoomEvents, type RoomEvent } from '../src/index.js'
import { at, created, destroyed, observed, ownerChanged, recorded, requested } from './fixtures.js'
import { given, decideCheck } from './given-when-then.js'

/** Codes as `libs/live-engine` could read them: 1 = there is no such room. */
const rejected = (errorCode: number | undefined, ms = 1100): RoomEvent => {
  const vendor = errorCode === undefined ? {} : { errorCode }
  const times = { source: 'command', timeSource: 'received', recordedAt: at(ms), occurredAt: at(ms) } as const
  const refusal = recorded({ type: 'RequestRejected', data: { operationId: 'op', vendor } }, times)
  return readRoomEvents([refusal], (answer) => answer.errorCode === 1)[0]!
}
const asked = (): RoomEvent => requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 1000)
const standing = (): RoomEvent => created('anna').at(0)
const refused = (): RoomEvent[] => [standing(), asked(), rejected(1)]

describe('a vendor that knows no such room, where the ledger has one', () => {
  it.each<[string, () => RoomEvent[], boolean]>([
    ['that refusal', refused, true],
    ['that refusal, and an owner reported later', () => [...refused(), ownerChanged('anna', 'eva').at(2000)], true],
    ['that refusal, and a look that found it', () => [...refused(), observed(true, 'anna').at(2000)], false],
    ['that refusal after a look', () => [standing(), observed(true, 'anna').at(500), asked(), rejected(1)], true],
    ['that refusal, and its end reported later', () => [...refused(), destroyed().at(900)], false],
    ['that refusal, and a create that explains it', () => [...refused(), created('eva').at(2000)], false],
    ['that refusal, and an older create that comes late', () => [asked(), rejected(1), standing()], true],
    ['that refusal of a room that ended before', () => [standing(), destroyed().at(500), asked(), rejected(1)], false],
    ['that refusal of a room nobody knows', () => [asked(), rejected(1)], false],
    ['another refusal', () => [standing(), asked(), rejected(2)], false],
    ['a refusal without the word of the vendor', () => [standing(), asked(), rejected(undefined)], false],
    ['no answer yet', () => [standing(), asked()], false],
  ])('given %s, then the vendor must be asked only where nothing explains it', (_, events, expected) => {
    expect(needsReconciliation(foldRoom(events()))).toBe(expected)
  })

  it.each([
    ['has it after all, just as it is known', { exists: true, owner: 'anna', info: {} }, [observed(true, 'anna', {})]],
    ['has none', { exists: false }, [destroyed(null), observed(false)]],
  ])('given such a room, when the vendor is asked and %s, then that is recorded, once, and it is explained', (_, answer, expected) => {
    const room = given(...refused())
      .when(decideCheck(answer))
      .records(...expected)
    expect(needsReconciliation(room.state)).toBe(false)
    room.when(decideCheck(answer, 950_000)).records()
  })
})
