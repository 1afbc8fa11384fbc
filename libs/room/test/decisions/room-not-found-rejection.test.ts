import { describe, expect, it } from 'vitest'
import { foldRoom, needsReconciliation, readRoomEvents, type RoomEvent } from '../../src/index.js'
import { at, created, destroyed, observed, ownerChanged, recorded, requested } from '../support/fixtures.js'
import { given, decideCheck } from '../support/given-when-then.js'

/** Builds a rejection. In these tests, error code 1 means "room not found". */
const rejected = (errorCode: number | undefined, ms = 1100): RoomEvent => {
  const vendor = errorCode === undefined ? {} : { errorCode }
  const times = { source: 'command', timeSource: 'received', recordedAt: at(ms), occurredAt: at(ms) } as const
  const rejection = recorded({ type: 'RequestRejected', data: { operationId: 'op', vendor } }, times)
  return readRoomEvents([rejection], (response) => response.errorCode === 1)[0]!
}
const request = (): RoomEvent => requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 1000)
const roomCreated = (): RoomEvent => created('anna').at(0)
const notFoundEvents = (): RoomEvent[] => [roomCreated(), request(), rejected(1)]

describe('the handling of a "room not found" rejection for a known room', () => {
  it.each<[string, () => RoomEvent[], boolean]>([
    ['the rejection alone', notFoundEvents, true],
    ['the rejection and a later owner change', () => [...notFoundEvents(), ownerChanged('anna', 'eva').at(2000)], true],
    ['the rejection and a later check that found the room', () => [...notFoundEvents(), observed(true, 'anna').at(2000)], false],
    ['a check followed by the rejection', () => [roomCreated(), observed(true, 'anna').at(500), request(), rejected(1)], true],
    ['the rejection and a late destroy', () => [...notFoundEvents(), destroyed().at(900)], false],
    ['the rejection and a later create', () => [...notFoundEvents(), created('eva').at(2000)], false],
    ['the rejection and a late, older create', () => [request(), rejected(1), roomCreated()], true],
    ['the rejection for a destroyed room', () => [roomCreated(), destroyed().at(500), request(), rejected(1)], false],
    ['the rejection for an unknown room', () => [request(), rejected(1)], false],
    ['a different rejection', () => [roomCreated(), request(), rejected(2)], false],
    ['a rejection without a vendor response', () => [roomCreated(), request(), rejected(undefined)], false],
    ['a request with no response yet', () => [roomCreated(), request()], false],
  ])('decides whether reconciliation is needed after %s', (_, events, expected) => {
    expect(needsReconciliation(foldRoom(events()))).toBe(expected)
  })

  it.each([
    ['finds the room unchanged', { exists: true, owner: 'anna', info: {} }, [observed(true, 'anna', {})]],
    ['finds no room', { exists: false }, [destroyed(null), observed(false)]],
  ])('no longer requires reconciliation once a reconciliation check %s', (_, response, expected) => {
    const room = given(...notFoundEvents())
      .when(decideCheck(response))
      .records(...expected)
    expect(needsReconciliation(room.state)).toBe(false)
    room.when(decideCheck(response, 950_000)).records()
  })
})
