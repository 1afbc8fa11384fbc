import { describe, expect, it } from 'vitest'
import { foldRoom, matchesRequestedState, type Observation, type Request } from '../../src/index.js'
import { at, requested } from '../support/fixtures.js'

const createObservation = (overrides: Partial<Observation> = {}): Observation => ({
  roomId: 'r',
  exists: true,
  sentAt: at(0),
  eventId: (name) => name,
  ...overrides,
})
const missingRoom = createObservation({ exists: false })
const ownedByAnna = { owner: 'anna' }

const cases: [Request['type'], object, string, Observation, boolean][] = [
  ['RoomDestructionRequested', {}, 'is gone', missingRoom, true],
  ['RoomDestructionRequested', {}, 'still exists', createObservation(ownedByAnna), false],
  ['OwnerChangeRequested', { newOwner: 'ben' }, 'has the new owner', createObservation({ owner: 'ben' }), true],
  ['OwnerChangeRequested', { newOwner: 'ben' }, 'has another owner', createObservation(ownedByAnna), false],
  ['OwnerChangeRequested', { newOwner: 'ben' }, 'is gone', missingRoom, false],
  ['RoomUpdateRequested', { roomName: 'x' }, 'has the name', createObservation({ info: { roomName: 'x', category: [1] } }), true],
  ['RoomUpdateRequested', { roomName: 'x' }, 'has another name', createObservation({ info: { roomName: 'y' } }), false],
  [
    'RoomUpdateRequested',
    { roomName: 'x', notice: 'n' },
    'has the name and omits the other field',
    createObservation({ info: { roomName: 'x' } }),
    true,
  ],
  [
    'RoomUpdateRequested',
    { notice: 'n' },
    'exists but omits the field',
    createObservation({ ...ownedByAnna, info: { roomName: 'x' } }),
    false,
  ],
  ['OwnerChangeRequested', { newOwner: 'ben' }, 'exists but omits its owner', createObservation({ info: { roomName: 'x' } }), false],
  ['RoomCreationRequested', { roomName: 'x' }, 'exists but omits the field', createObservation(), true],
  [
    'RoomUpdateRequested',
    { roomName: 'x', notice: 'n' },
    'matches only one of two fields',
    createObservation({ info: { roomName: 'x', notice: '' } }),
    false,
  ],
  [
    'RoomUpdateRequested',
    { category: [1, 2] },
    'has the categories in another order',
    createObservation({ info: { category: [2, 1] } }),
    false,
  ],
  ['RoomUpdateRequested', { roomName: 'x' }, 'is gone', missingRoom, false],
  [
    'RoomCreationRequested',
    { owner: 'anna', roomName: 'x' },
    'exists as requested',
    createObservation({ ...ownedByAnna, info: { roomName: 'x' } }),
    true,
  ],
  [
    'RoomCreationRequested',
    { owner: 'anna', roomName: 'x' },
    'exists with another owner',
    createObservation({ owner: 'b', info: { roomName: 'x' } }),
    false,
  ],
  ['RoomCreationRequested', { owner: 'anna', seatTemplate: 's' }, 'exists with any seat template', createObservation(ownedByAnna), true],
  ['RoomCreationRequested', {}, 'exists with any owner', createObservation(ownedByAnna), true],
  ['RoomCreationRequested', {}, 'does not exist', missingRoom, false],
]

describe('matchesRequestedState', () => {
  it.each(cases)(
    'determines whether a command took effect (command: %s, parameters: %j, the room %s)',
    (type, parameters, _, observation, expected) => {
      const [operation] = foldRoom([requested(type, 'op', parameters, 0)]).operations
      expect(matchesRequestedState(operation!, observation)).toBe(expected)
    },
  )
})
