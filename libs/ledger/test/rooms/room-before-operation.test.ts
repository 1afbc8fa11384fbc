import { describe, expect, it } from 'vitest'
import { foldRoom, type RoomEvent } from '#room'
import {
  accepted,
  at,
  created,
  destroyed,
  observed,
  ownerChanged,
  recorded,
  requested,
  updated,
} from '../../../room/test/support/fixtures.js'
import { readRoomsBeforeOperations } from '../../src/rooms/room-before-operation.js'
import { createTimelineFixture } from './timeline-fixture.js'

const opening = created('anna', { roomName: 'First' }).at(1)
const ours = { operationId: 'op' }
const byCheck = { source: 'reconciliation', timeSource: 'observed' }
const requestDestroy = (ms: number) => requested('RoomDestructionRequested', 'op', {}, ms)
const rejection = recorded({ type: 'RequestRejected', data: { operationId: 'op', vendor: { errorCode: 100006 } } }, { source: 'command' })
/** Our clock is 30 s ahead, and `ms` is the estimate of the vendor's time. */
const requestWithOffset = (ms: number): RoomEvent => {
  const request = requestDestroy(ms)
  return { ...request, metadata: { ...request.metadata, recordedAt: at(ms + 30_000) } }
}
const transfer = (ms: number, metadata = {}) => ownerChanged('anna', 'ben').at(ms, metadata)

/** Each case lists events in the order of recording, and the owner and the title before the operation `op`. */
const cases: Record<string, [events: RoomEvent[], owner: string | null, roomName: string | null]> = {
  'a transfer between the request and its effect': [
    [opening, requestDestroy(5_000), transfer(5_100), destroyed().at(5_200, ours)],
    'ben',
    'First',
  ],
  'a transfer after a rejected request': [[opening, requestDestroy(5_000), transfer(5_100), rejection], 'anna', 'First'],
  'a rejection that overrides a matching callback': [
    [opening, requestDestroy(5_000), transfer(5_100), destroyed().at(5_200, ours), rejection],
    'anna',
    'First',
  ],
  'a rename in the same millisecond': [
    [opening, requestDestroy(5_000), updated({ roomName: 'Second' }).at(5_200), destroyed().at(5_200, ours)],
    'anna',
    null,
  ],
  'a callback that arrives after the check': [
    [
      opening,
      requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 5_000),
      accepted('op', 5_300),
      updated({ roomName: 'Second' }).at(5_100),
      observed(true, 'ben').at(15_000, { ...ours, ...byCheck }),
      transfer(5_200, ours),
    ],
    'anna',
    'Second',
  ],
  'a check that is dated before its own request, because the estimate of the clock has dropped': [
    [
      opening,
      requested('RoomUpdateRequested', 'op', { roomName: 'Second' }, 5_000),
      updated({ roomName: 'Second' }).at(4_500, { ...ours, ...byCheck, recordedAt: at(5_300) }),
      observed(true, 'anna', { roomName: 'Second' }).at(4_500, { ...ours, ...byCheck, recordedAt: at(5_300) }),
    ],
    'anna',
    null,
  ],
  'a rejected request after the end': [[opening, destroyed().at(2_000), requestDestroy(5_000), rejection], 'anna', 'First'],
  'an accepted request after the end': [[opening, destroyed().at(2_000), requestDestroy(5_000), accepted('op', 5_100)], null, null],
  'a request while the room may have been reopened': [
    [opening, destroyed().at(2_000), requestDestroy(5_000), rejection, observed(true, 'anna', { roomName: 'Second' }).at(9_000, byCheck)],
    null,
    null,
  ],
  'a create later in the same second': [
    [requestDestroy(5_200), rejection, created('anna').at(5_000, { timeSource: 'createTime' })],
    null,
    null,
  ],
  'an early estimate and a transfer that was recorded first': [
    [opening, transfer(5_400), requestWithOffset(5_000), rejection],
    'ben',
    'First',
  ],
  'an early estimate and a transfer that was recorded later': [
    [opening, requestWithOffset(5_000), rejection, transfer(5_400)],
    null,
    'First',
  ],
  'an early estimate and our own later transfer': [
    [
      opening,
      requestWithOffset(5_000),
      rejection,
      requested('OwnerChangeRequested', 'later', { newOwner: 'ben' }, 5_100),
      transfer(5_400, { operationId: 'later' }),
    ],
    'anna',
    'First',
  ],
  'an early estimate and a lost transfer': [
    [opening, transfer(5_400), requestWithOffset(5_000), rejection, ownerChanged('carla', 'dora').at(20_000)],
    null,
    'First',
  ],
}

describe.each([1, 80])('the room before an operation, with %i facts per segment', (factsPerSegment) => {
  it.each(Object.entries(cases))('is right or null with %s', async (_, [events, owner, roomName]) => {
    const { stream, timelines } = createTimelineFixture(factsPerSegment)
    stream.events = events.map((event, revision) => ({ ...event, revision }))
    const [operation] = foldRoom(stream.events).operations

    const rooms = await readRoomsBeforeOperations({ queryTimeline: (roomId, run) => timelines.query(roomId, run) }, [operation])

    expect(rooms).toEqual([{ owner, roomName }])
  })
})
