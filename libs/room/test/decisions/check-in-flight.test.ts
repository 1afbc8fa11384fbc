import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  decideObservation,
  foldRoom,
  readOwnerTrail,
  getLifeStatistics,
  type UncommittedRoomEvent,
  type RecordedFact,
  type RoomEvent,
} from '../../src/index.js'
import { arbitraryFacts } from '../support/arbitraries.js'
import {
  accepted,
  append,
  at,
  created,
  destroyed,
  fact,
  buildObservation,
  observed,
  getOperation,
  ownerChanged,
  recorded,
  requested,
  trailEntry,
  updated,
} from '../support/fixtures.js'

const toEvents = (events: readonly UncommittedRoomEvent[]) => events.map(({ event }) => event)
/** Builds a fact that occurred at `ms` by the vendor's clock and was recorded at `recordedMs` by ours. */
const receivedFact = (event: Parameters<typeof fact>[0], ms: number, recordedMs: number) => fact(event, ms, { recordedAt: at(recordedMs) })

const decide = (events: readonly RoomEvent[], observation: Parameters<typeof buildObservation>[0], checkStartMs: number) =>
  decideObservation(foldRoom(events), buildObservation(observation, checkStartMs))

describe('a callback that arrives while a reconciliation check is in flight', () => {
  const roomCreated = receivedFact(created('anna', { roomName: 'a', category: [1] }), 0, 100)
  const checkStartMs = 1000

  it.each([
    ['the response already shows the new owner', 'ben', 'ben'],
    ['the response still shows the old owner', 'anna', 'ben'],
    ['the response shows an unreported third owner', 'carla', 'ben'],
  ])('takes precedence over the owner that the check returned if %s', (_, observedOwner, expectedOwner) => {
    const change = receivedFact(ownerChanged('anna', 'ben'), 1050, 1090)
    expect(decide([roomCreated, change], { owner: observedOwner }, checkStartMs)).toEqual([])
    expect(foldRoom([roomCreated, change]).life?.owner).toBe(expectedOwner)
  })

  it('does not prevent the check from recording changes to other fields', () => {
    const update = receivedFact(updated({ roomName: 'b' }), 1050, 1090)
    const newEvents = decide([roomCreated, update], { owner: 'ben', info: { roomName: 'a', category: [2] } }, checkStartMs)
    expect(toEvents(newEvents).slice(0, 2)).toEqual([updated({ category: [2] }), ownerChanged('anna', 'ben')])
  })

  it.each([
    ['a create callback', [receivedFact(created('anna'), 1050, 1090)], { exists: false }],
    ['a destroy callback', [roomCreated, receivedFact(destroyed(), 1050, 1090)], { exists: true, owner: 'anna' }],
    [
      'a pair of destroy and create callbacks',
      [roomCreated, receivedFact(destroyed(), 1040, 1080), receivedFact(created('eva'), 1050, 1090)],
      { exists: true, owner: 'anna' },
    ],
    ['another check', [roomCreated, receivedFact(observed(true, 'anna'), 1050, 1090)], { exists: false }],
  ])("causes the check's result to be discarded if %s is recorded before the check finishes", (_, events, response) => {
    expect(decide(events, response, checkStartMs)).toEqual([])
  })

  it('is not overridden by a check that confirms a pending operation', () => {
    const request = requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 500)
    const events = [roomCreated, request, accepted('op', 600), receivedFact(ownerChanged('ben', 'carla'), 1050, 1090)]
    const newEvents = decide(events, { owner: 'ben', operationId: 'op' }, checkStartMs)
    expect(toEvents(newEvents)).toEqual([ownerChanged('anna', 'ben'), observed(true, 'ben')])
    const state = append(foldRoom(events), newEvents, 1100)
    expect(state.life?.owner).toBe('carla')
    expect(getOperation(state, 'op').status).toBe('confirmed')
  })
})

describe("a reconciliation check when the vendor's clock is ahead", () => {
  const skewMs = 2000
  const roomCreated = receivedFact(created('anna', { roomName: 'a' }), skewMs, 10)

  it('is ordered after a recent RoomCreated event and does not start a new broadcast', () => {
    const newEvents = decide([roomCreated], { owner: 'anna', info: { roomName: 'a', notice: 'n' } }, 100)
    expect(newEvents.map(({ metadata }) => metadata.occurredAt)).toEqual([at(skewMs + 1)])
    expect(append(foldRoom([roomCreated]), newEvents, 200).life).toMatchObject({
      life: 1,
      origin: 'created',
      info: { roomName: 'a', notice: 'n' },
    })
  })

  it('applies an owner change even if the previous change has a later vendor timestamp', () => {
    const change = receivedFact(ownerChanged('anna', 'ben'), skewMs + 50, 60)
    const state = foldRoom([roomCreated, change])
    const after = append(state, decideObservation(state, buildObservation({ owner: 'carla' }, 100)), 200)
    expect(after.life?.owner).toBe('carla')
    expect(decideObservation(after, buildObservation({ owner: 'carla' }, 300))).toEqual([])
  })

  it('marks a newly created room as destroyed if the vendor no longer has it', () => {
    const state = append(foldRoom([roomCreated]), decide([roomCreated], { exists: false }, 100), 200)
    expect(state.life).toMatchObject({ life: 1, status: 'destroyed', destroyCause: null })
  })

  it('uses the local time if a stored event is too far in the future to be explained by clock skew', () => {
    const [event] = decide([receivedFact(created('anna'), 3_600_000, 10)], { owner: 'ben' }, 100)
    expect(event?.metadata.occurredAt).toBe(at(100))
  })
})

describe('reconciling a room with a random history', () => {
  it('updates the room to match the vendor, and stores nothing on a second run', async () => {
    const responses = fc.oneof(
      fc.constant({ exists: false }),
      fc.record({
        exists: fc.constant(true),
        owner: fc.constantFrom('anna', 'ben'),
        info: fc.record({ roomName: fc.constantFrom('a', 'q') }),
      }),
    )
    await fc.assert(
      fc.property(arbitraryFacts(), responses, fc.integer({ min: 0, max: 6000 }), (facts, response, checkStartMs) => {
        // If the creation time has one-second precision, a `RoomDestroyed` event in that second sorts first, as if the room ID was reused.
        fc.pre(checkStartMs >= 4000 || !facts.some(({ metadata }) => metadata.timeSource === 'createTime'))
        const recordedEarlier = facts.map((original): RecordedFact => ({
          ...original,
          metadata: { ...original.metadata, recordedAt: at(-1) },
        }))
        const state = foldRoom(recordedEarlier)
        const after = append(state, decideObservation(state, buildObservation(response, checkStartMs)), 7000)
        const { exists, ...reportedValues } = response
        expect(after.life ?? { status: 'destroyed' }).toMatchObject({ status: exists ? 'active' : 'destroyed', ...reportedValues })
        expect(decideObservation(after, buildObservation(response, 8000))).toEqual([])
        // The previous owner of a reconciled change is only the ledger's assumption, so the trail omits it.
        const changes = readOwnerTrail(after.facts.map(trailEntry)).items.filter(({ source }) => source === 'reconciliation')
        expect(changes.filter(({ from }) => from !== null)).toEqual([])
      }),
      { numRuns: 700 },
    )
  })
})

describe("statistics from the vendor's response to a destroy command", () => {
  const statistics = { totalViewers: 7 }
  const acceptedDestroyEvents = [
    receivedFact(created('anna'), 0, 10),
    requested('RoomDestructionRequested', 'op', {}, 20),
    accepted('op', 30, statistics),
  ]
  const getStatistics = (events: readonly RoomEvent[]) => {
    const { life, operations } = foldRoom(events)
    return getLifeStatistics(life!, operations)
  }
  const reconciledDestroy = recorded(destroyed(null), { occurredAt: at(500), source: 'reconciliation', operationId: 'op' })

  it.each([
    ['before', 25],
    ['after', 600],
  ])('are kept when a late destroy callback arrives with a timestamp %s the reconciliation check', (_, ms) => {
    expect(getStatistics([...acceptedDestroyEvents, reconciledDestroy])).toEqual({ statistics, statisticsSource: 'command' })
    expect(getStatistics([...acceptedDestroyEvents, reconciledDestroy, receivedFact(destroyed(), ms, 700)])).toEqual({
      statistics,
      statisticsSource: 'command',
    })
  })

  it('are returned when the command is confirmed by reconciliation rather than by a callback', () => {
    const missingRoomCheck = recorded(observed(false), { occurredAt: at(500), source: 'reconciliation', operationId: 'op' })
    expect(getStatistics([...acceptedDestroyEvents, receivedFact(destroyed(), 25, 40), missingRoomCheck])).toEqual({
      statistics,
      statisticsSource: 'command',
    })
    expect(foldRoom([...acceptedDestroyEvents, receivedFact(destroyed(), 25, 40), missingRoomCheck]).life?.updatedAt).toBe(at(25))
  })

  it('are not carried over when the room is created again', () => {
    expect(getStatistics([...acceptedDestroyEvents, reconciledDestroy, receivedFact(created('eva'), 800, 810)])).toEqual({
      statistics: null,
      statisticsSource: null,
    })
  })
})
