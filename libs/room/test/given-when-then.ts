import { expect } from 'vitest'
import {
  decideObservation,
  evolveRoom,
  foldRoom,
  type Life,
  type DecidedEvent,
  type Observation,
  type RoomEvent,
  type RoomState,
} from '../src/index.js'
import { append, buildObservation } from './fixtures.js'

/**
 * A room of these events, in the order of recording. Reads like the titles of the tests:
 * `given(created('anna').at(0)).when(seen({ owner: 'ben' })).records(ownerChanged('anna', 'ben'), observed(true, 'ben'))`.
 */
export const given = (...events: readonly RoomEvent[]) => room(foldRoom(events))

const room = (state: RoomState) => ({
  state,
  /** Expects the room to be so by now. */
  is: (life: Partial<Life>) => expect(state.life).toMatchObject(life),
  /** Something more is recorded. */
  and: (...events: readonly RoomEvent[]) => room(evolveRoom(state, events)),
  /** Something is decided on the room as it stands. */
  when: (decide: (state: RoomState) => readonly DecidedEvent[]) => {
    const decided = decide(state)
    return {
      decided,
      /** Expects these events to be recorded, and goes on with the room that has them. */
      records: (...expected: readonly DecidedEvent['event'][]) => {
        expect(decided.map(({ event }) => event)).toEqual(expected)
        return room(append(state, decided, 900_001))
      },
    }
  },
})

/** The vendor is asked about the room, at `ms`; by default after all that the tests record. */
export const decideCheck = (answer: Omit<Partial<Observation>, 'observedAt'>, ms?: number) => (state: RoomState) =>
  decideObservation(state, buildObservation(answer, ms))
