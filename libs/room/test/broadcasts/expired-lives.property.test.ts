import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  buildBroadcasts,
  buildRoomTimeline,
  buildRecentBroadcasts,
  compactRoom,
  emptiedEventType,
  evolveRoom,
  findExpiredRoomLives,
  findRoomAnomalies,
  foldRoom,
  getInitialLifecycle,
  getOpenOperations,
  getRoomStateAsOf,
  initialRoomState,
  type RoomEvent,
  type RoomState,
} from '../../src/index.js'
import { accepted, at, created, destroyed, observed, recorded, requested, summarizeFact, updated } from '../support/fixtures.js'
import { arbitraryLongRooms } from '../support/recorded-rooms.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

/** Empties the events of the broadcasts that ended before `cutoff`, as retention does. */
const emptyLives = (events: readonly RoomEvent[], cutoff: string): readonly RoomEvent[] => {
  const expired = findExpiredRoomLives(events, cutoff)
  const data = { lives: expired?.lives, until: expired?.until }
  return events.map((event) => (expired?.eventIds.has(event.id) ? ({ ...event, type: emptiedEventType, data } as never) : event))
}

const getLifeNumbers = (room: RoomState): ReadonlyMap<string, number> =>
  new Map(buildRoomTimeline(room.facts, summarizeFact, getInitialLifecycle(room)).map(({ fact, life }) => [fact.id, life]))

describe('removing the expired broadcasts of a room', () => {
  it('removes only broadcasts that ended before the cutoff, and does not renumber the remaining broadcasts', async () => {
    await fc.assert(
      fc.property(arbitraryLongRooms, fc.array(fc.nat(), { minLength: 1, maxLength: 2 }), (events, picks) => {
        const cutoffs = picks.map((pick) => events[pick % events.length]?.metadata.occurredAt ?? at(0)).toSorted()
        const emptiedEvents = cutoffs.reduce(emptyLives, events)
        const [before, after] = [foldRoom(events), foldRoom(emptiedEvents)]
        const emptiedLives = after.emptied?.life ?? 0

        const remainingNumbers = [...getLifeNumbers(before)].filter(([, life]) => emptiedLives === 0 || life > emptiedLives)
        expect(getLifeNumbers(after)).toEqual(new Map(remainingNumbers))
        const isRemaining = ({ life, endedAt, endedWithin }: ReturnType<typeof buildBroadcasts>[number]): boolean =>
          life === before.life?.life || (endedAt ?? endedWithin!.by) >= cutoffs.at(-1)!
        const remainingLives = buildBroadcasts('r', before).filter((broadcast) => isRemaining(broadcast) || broadcast.life > emptiedLives)
        const listUncertain = (broadcasts) => broadcasts.filter(({ uncertain }) => uncertain).map(({ life }) => life)
        expect(listUncertain(buildBroadcasts('r', after))).toEqual(expect.arrayContaining(listUncertain(remainingLives)))
        // Only the doubt about a later broadcast keeps one that has ended.
        const keptLives = remainingLives.filter((broadcast) => !isRemaining(broadcast))
        expect(keptLives.filter(({ life }) => !listUncertain(remainingLives).some((other) => other > life))).toEqual([])
        expect(buildBroadcasts('r', after).map(({ life }) => life)).toEqual(remainingLives.map(({ life }) => life))
        expect(buildBroadcasts('r', after).map(({ startedAt }) => startedAt)).toEqual(remainingLives.map(({ startedAt }) => startedAt))
        expect([after.life?.owner, after.life?.status]).toEqual([before.life?.owner, before.life?.status])
        expect(getOpenOperations(after).map(({ operationId }) => operationId)).toEqual(
          getOpenOperations(before).map(({ operationId }) => operationId),
        )
        expect(emptiedEvents.reduce((state, event) => evolveRoom(state, [event]), initialRoomState).life).toEqual(after.life)
      }),
      { numRuns: scaleCaseCount(1_000) },
    )
  })

  it.each([
    ['removes an operation that counts as confirmed only because its broadcast ended', 'carla', []],
    ['keeps an operation whose result a check saw in a remaining broadcast', 'ben', ['confirmed']],
  ])('%s', (_title, owner, statuses) => {
    const check = { source: 'reconciliation', timeSource: 'observed', occurredAt: at(40_000), operationId: 'op' } as const
    const events = [
      created('anna').at(0),
      requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 5_000),
      accepted('op', 5_100),
      destroyed().at(10_000),
      // The create callback of the next broadcast was lost.
      recorded(observed(true, owner), check),
    ]
    const listStatuses = (stream) => foldRoom(stream).operations.map(({ status }) => status)

    expect(listStatuses(events)).toEqual(['confirmed'])
    expect(listStatuses(emptyLives(events, at(20_000)))).toEqual(statuses)
  })

  it('removes an operation that only a check in a removed broadcast rejected, even if its request is newer than the cutoff', () => {
    const check = { source: 'reconciliation', timeSource: 'observed', occurredAt: at(26_000), operationId: 'op' } as const
    const events = [
      created('anna').at(0),
      destroyed().at(10_000),
      requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 25_000),
      accepted('op', 25_100),
      recorded(observed(false), check),
      created('carla').at(30_000),
    ]

    expect(foldRoom(events).operations).toMatchObject([{ status: 'rejected' }])
    expect(foldRoom(emptyLives(events, at(20_000))).operations).toEqual([])
  })

  it('keeps a broadcast while its events are the reason to doubt the next one', () => {
    const window = { after: at(9_000), by: at(12_000) }
    const ok = { source: 'reconciliation', timeSource: 'received', occurredAt: at(10_000), window, operationId: 'op' } as const
    const events = [
      created('carla').at(-60_000),
      destroyed().at(-50_000),
      created('anna').at(0),
      requested('RoomDestructionRequested', 'op', {}, 9_000),
      accepted('op', 10_000),
      recorded(observed(false), ok),
      created('ben').at(11_000),
      destroyed().at(30_000),
      created('dora').at(60_000),
    ]
    const listDoubt = (cutoff) => buildBroadcasts('r', foldRoom(emptyLives(events, cutoff))).map(({ life, uncertain }) => [life, uncertain])

    expect(listDoubt(at(20_000))).toEqual([
      [2, true],
      [3, true],
      [4, false],
    ])
    expect(listDoubt(at(40_000))).toEqual([[4, false]])
  })

  it('keeps a broadcast while its events decide to which broadcast a later finding belongs', () => {
    const check = { source: 'reconciliation', timeSource: 'observed' } as const
    const events = [
      created('anna').at(0),
      destroyed().at(10_000),
      // Without this sign of an open room, the last finding would fit before the read that begins the second broadcast.
      updated({ roomName: 'Open again' }).at(80_000),
      // Release 0.15.0 stores no window.
      observed(true, 'ben').at(200_000, check),
      observed(false).at(200_500, { ...check, window: { after: at(199_000), by: at(202_000) } }),
      destroyed().at(300_000),
      created('carla').at(400_000),
    ]
    const listLifeNumbers = (cutoff) => [...getLifeNumbers(foldRoom(emptyLives(events, cutoff))).values()]

    expect(listLifeNumbers(at(100_000))).toEqual([1, 1, 1, 2, 2, 2, 3])
    expect(listLifeNumbers(at(350_000))).toEqual([3])
  })

  it('does not start a new broadcast for a late change that is dated between a removed broadcast and the next one', () => {
    const events = emptyLives([created('anna').at(0), destroyed().at(10_000), created('ben').at(30_000)], at(20_000))
    const room = foldRoom([...events, updated({ roomName: 'Late' }).at(15_000)])
    expect(buildBroadcasts('r', room)).toMatchObject([{ life: 2 }])
    expect(getRoomStateAsOf(room, { at: at(20_000) }).state.life).toBeUndefined()
    expect(() => findRoomAnomalies('r', room, { lateMs: 0 })).not.toThrow()
  })
})

describe('a broadcast whose create has no milliseconds, and lies in the second in which a removed broadcast ended', () => {
  const foldEmptiedRoom = () => {
    const edits = [20_000, 30_000, 40_000].map((ms) => updated({ roomName: `Title ${ms}` }).at(ms))
    const events = [created('anna').at(0), destroyed().at(10_620), created('ben').at(10_000, { timeSource: 'createTime' }), ...edits]
    return foldRoom(emptyLives(events, at(15_000)))
  }

  it('keeps its start', () => {
    expect(buildBroadcasts('r', foldEmptiedRoom())).toMatchObject([{ life: 2, startedAt: at(10_620) }])
  })

  it('keeps its start in a compacted room', () => {
    const room = compactRoom(foldEmptiedRoom(), { min: 1, max: 2 })

    expect(room.snapshot).toBeDefined()
    expect(buildRecentBroadcasts('r', room)).toMatchObject([{ life: 2, startedAt: at(10_620) }])
  })
})
