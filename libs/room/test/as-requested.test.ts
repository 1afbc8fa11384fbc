import { describe, expect, it } from 'vitest'
import { foldRoom, matchesRequestedState, type Observation, type Request } from '../src/index.js'
import { at, requested } from './fixtures.js'

const seen = (more: Partial<Observation> = {}): Observation => ({
  roomId: 'r',
  exists: true,
  observedAt: at(0),
  eventId: (name) => name,
  ...more,
})
const gone = seen({ exists: false })
const anna = { owner: 'anna' }

const cases: [Request['type'], object, string, Observation, boolean][] = [
  ['RoomDestructionRequested', {}, 'is gone', gone, true],
  ['RoomDestructionRequested', {}, 'still exists', seen(anna), false],
  ['OwnerChangeRequested', { newOwner: 'ben' }, 'has the new owner', seen({ owner: 'ben' }), true],
  ['OwnerChangeRequested', { newOwner: 'ben' }, 'has another owner', seen(anna), false],
  ['OwnerChangeRequested', { newOwner: 'ben' }, 'is gone', gone, false],
  ['RoomUpdateRequested', { roomName: 'x' }, 'has the name', seen({ info: { roomName: 'x', category: [1] } }), true],
  ['RoomUpdateRequested', { roomName: 'x' }, 'has another name', seen({ info: { roomName: 'y' } }), false],
  [
    'RoomUpdateRequested',
    { roomName: 'x', notice: 'n' },
    'has the name and omits the other field',
    seen({ info: { roomName: 'x' } }),
    true,
  ],
  ['RoomUpdateRequested', { notice: 'n' }, 'exists but omits the field', seen({ ...anna, info: { roomName: 'x' } }), false],
  ['OwnerChangeRequested', { newOwner: 'ben' }, 'exists but omits its owner', seen({ info: { roomName: 'x' } }), false],
  ['RoomCreationRequested', { roomName: 'x' }, 'exists but omits the field', seen(), true],
  [
    'RoomUpdateRequested',
    { roomName: 'x', notice: 'n' },
    'matches only one of two fields',
    seen({ info: { roomName: 'x', notice: '' } }),
    false,
  ],
  ['RoomUpdateRequested', { category: [1, 2] }, 'has the categories in another order', seen({ info: { category: [2, 1] } }), false],
  ['RoomUpdateRequested', { roomName: 'x' }, 'is gone', gone, false],
  ['RoomCreationRequested', { owner: 'anna', roomName: 'x' }, 'exists as requested', seen({ ...anna, info: { roomName: 'x' } }), true],
  [
    'RoomCreationRequested',
    { owner: 'anna', roomName: 'x' },
    'exists with another owner',
    seen({ owner: 'b', info: { roomName: 'x' } }),
    false,
  ],
  ['RoomCreationRequested', { owner: 'anna', seatTemplate: 's' }, 'exists with any seat template', seen(anna), true],
  ['RoomCreationRequested', {}, 'exists with any owner', seen(anna), true],
  ['RoomCreationRequested', {}, 'does not exist', gone, false],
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
