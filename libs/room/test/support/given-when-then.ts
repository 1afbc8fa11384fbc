import { expect } from 'vitest'
import {
  decideObservation,
  evolveRoom,
  foldRoom,
  type Life,
  type UncommittedRoomEvent,
  type Observation,
  type RoomEvent,
  type RoomState,
} from '../../src/index.js'
import { append, buildObservation } from './fixtures.js'

/**
 * Builds a room from events in recording order, for tests in given-when-then style. For example:
 * `given(created('anna').at(0)).when(decideCheck({ owner: 'ben' })).records(ownerChanged('anna', 'ben'), observed(true, 'ben'))`.
 */
export const given = (...events: readonly RoomEvent[]) => createRoomScenario(foldRoom(events))

const createRoomScenario = (state: RoomState) => ({
  state,
  /** Asserts that the room's current state has these values. */
  is: (life: Partial<Life>) => expect(state.life).toMatchObject(life),
  /** Records more events. */
  and: (...events: readonly RoomEvent[]) => createRoomScenario(evolveRoom(state, events)),
  /** Runs a decision on the current state. */
  when: (decide: (state: RoomState) => readonly UncommittedRoomEvent[]) => {
    const decided = decide(state)
    return {
      decided,
      /** Asserts that the decision produced these events, and returns the room with the events appended. */
      records: (...expected: readonly UncommittedRoomEvent['event'][]) => {
        expect(decided.map(({ event }) => event)).toEqual(expected)
        return createRoomScenario(append(state, decided, 900_001))
      },
    }
  },
})

/** Returns the decision for a reconciliation check that started at `ms`. The default time is later than every other test event. */
export const decideCheck = (response: Omit<Partial<Observation>, 'sentAt'>, ms?: number) => (state: RoomState) =>
  decideObservation(state, buildObservation(response, ms))
