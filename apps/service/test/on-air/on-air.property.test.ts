import { beforeAll, describe, expect, it } from 'vitest'
import { simulatedAccounts, simulateRoom, simulationEnd, type AccountInterval } from '../../../../libs/room/test/on-air/on-air-vendor.js'
import { referenceBroadcasts } from '../../../../libs/room/test/reference/broadcasts.js'
import {
  countSeconds,
  getCertainInterval,
  referencePeriods,
  referenceTimeOnAir,
  type ReferencePeriod,
} from '../../../../libs/room/test/reference/on-air.js'
import { scaleCaseCount, testSeed } from '../../../../test/support/runner/random-cases.js'
import { indexBroadcasts } from '../support/indexed-broadcasts.js'

const firstSeed = testSeed
/** A failure names the room, and the room ID contains the seed that reproduces it. */
const rooms = await Array.fromAsync({ length: scaleCaseCount(2000) }, async (_, index) => {
  const room = await simulateRoom(firstSeed + index)
  return { ...room, roomId: `seed-${firstSeed + index}`, events: room.facts, lives: referenceBroadcasts(room.facts) }
})

const getLatestStart = ({ since, sinceWithin }: ReferencePeriod): string => since ?? sinceWithin!.by
const sortPeriods = (periods: readonly ReferencePeriod[]): ReferencePeriod[] =>
  periods.toSorted((a, b) => getLatestStart(a).localeCompare(getLatestStart(b)) || a.seat - b.seat)

describe('the time-on-air calculation, given late, duplicate, and lost callbacks', () => {
  let index: Awaited<ReturnType<typeof indexBroadcasts>>
  let periodsByRoom: Map<string, typeof index.onAirPeriods>
  beforeAll(async () => {
    index = await indexBroadcasts(rooms, simulationEnd)
    periodsByRoom = Map.groupBy(index.onAirPeriods, ({ roomId }) => roomId)
  })

  /** Returns the number of seconds that the API counts as time on air although none of the `allowedIntervals` covers them. */
  const countExcessSeconds = (roomId: string, allowedIntervals: readonly AccountInterval[]): number => {
    const periods = periodsByRoom.get(roomId) ?? []
    const excesses = simulatedAccounts.map((account) => {
      const certainIntervals = periods
        .filter((period) => period.account === account)
        .map((period) => getCertainInterval(period, simulationEnd))
      const exceptions = allowedIntervals.filter((interval) => interval.account === account)
      return countSeconds(certainIntervals, exceptions)
    })
    return excesses.reduce((sum, seconds) => sum + seconds)
  }

  it('returns the same periods as the reference model', () => {
    for (const { roomId, lives, onAir } of rooms) {
      const expected = lives.flatMap((life) => referencePeriods(life, onAir)).map((period) => ({ roomId, ...period }))
      expect(sortPeriods(periodsByRoom.get(roomId) ?? []), roomId).toEqual(sortPeriods(expected))
    }
  })

  it('returns the same time on air for each broadcast as the reference model', () => {
    const broadcastsByRoom = Map.groupBy(index.broadcasts, ({ roomId }) => roomId)
    for (const { roomId, lives, onAir: events } of rooms) {
      const actual = (broadcastsByRoom.get(roomId) ?? [])
        .toSorted((a, b) => a.life - b.life)
        .map(({ onAir, onAirSeconds }) => ({ onAir: onAir?.toSorted((a, b) => a.account.localeCompare(b.account)) ?? null, onAirSeconds }))
      expect(actual, roomId).toEqual(lives.map((life) => referenceTimeOnAir(life, events, simulationEnd)))
    }
  })

  it('never overcounts confirmed time on air, unless a lost callback or an outage went undetected', () => {
    const overcountedRooms = rooms.filter(
      ({ roomId, truth, undetectedLosses, unnoticedOutages }) =>
        countExcessSeconds(roomId, [...truth, ...undetectedLosses, ...unnoticedOutages]) > 0,
    )
    expect(overcountedRooms.map(({ roomId }) => roomId)).toEqual([])
  })

  it('is tested with each scenario in at least 1% of the simulated rooms', () => {
    const situations = rooms.flatMap(({ roomId, cases, lives, truth, undetectedLosses, unnoticedOutages }) => {
      const periodKinds = (periodsByRoom.get(roomId) ?? []).flatMap(({ account, sinceWithin, untilWithin, endedBy }) => [
        account === 'anna' ? 'host' : 'co-host',
        sinceWithin ? 'start within bounds' : 'exact start',
        `${endedBy ?? 'still on air'}${untilWithin ? ' within bounds' : ''}`,
      ])
      const findings = Object.entries({
        'several lives': lives.length > 1,
        'life without a create': lives.some(({ startedWithin }) => startedWithin),
        'superseded life': lives.some(({ cause }) => cause === 'Superseded'),
        'excess after a loss': countExcessSeconds(roomId, [...truth, ...unnoticedOutages]) > 0,
        'excess during an outage': countExcessSeconds(roomId, [...truth, ...undetectedLosses]) > 0,
      })
      return [...new Set([...cases, ...periodKinds, ...findings.filter(([, applies]) => applies).map(([name]) => name)])]
    })
    const types = ['RoomCreated', 'RoomDestroyed', 'SeatsChanged', 'PresenceChanged']
    const requiredSituations = [
      ['late', 'duplicate', 'lost'].flatMap((fault) => types.map((type) => `${fault} ${type}`)),
      ['detected', 'undetected'].flatMap((result) => [`${result} loss of a destroy`, `${result} loss of a seat callback`]),
      ['lists of all seats', 'lists of changed seats', 'host', 'co-host', 'move'],
      ['Enter', 'Leave', 'HeartbeatInterrupt', 'HeartbeatRecover', 'unnoticed outage'],
      ['several lives', 'life without a create', 'superseded life', 'exact start', 'start within bounds', 'still on air'],
      ['left-seat', 'offline', 'offline within bounds', 'room-ended', 'room-ended within bounds', 'reconciliation within bounds'],
      ['excess after a loss', 'excess during an outage'],
    ].flat()
    const rareSituations = requiredSituations.filter(
      (name) => situations.filter((situation) => situation === name).length < rooms.length / 100,
    )
    expect(rareSituations).toEqual([])
  })
})
