import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'
import {
  buildOnAirPeriods,
  getOccupiedSeats,
  replayOnAirEvents,
  sumOnAirTime,
  type RoomLifeBounds,
  type OnAirEvent,
} from '../../src/index.js'
import { arbitraryOnAirEvents } from './on-air-events.js'

const start = Date.UTC(2026, 10, 30, 13)
const at = (seconds: number) => new Date(start + seconds * 1000).toISOString()
let nextId = 0
const event = (seconds: number, report: object, metadata = {}) =>
  ({
    ...report,
    id: `e${nextId++}`,
    metadata: { occurredAt: at(seconds), recordedAt: at(seconds), source: 'callback', ...metadata },
  }) as OnAirEvent
const seats = (seconds: number, holders: Record<number, string | null>, metadata = {}) => {
  const list = Object.entries(holders).map(([index, account]) => ({ index: Number(index), account }))
  return event(seconds, { type: 'SeatsChanged', data: { roomId: 'r', seats: list } }, metadata)
}
const presence = (seconds: number, account: string, cause: string) =>
  event(seconds, { type: 'PresenceChanged', data: { roomId: 'r', accounts: [account], online: /Enter|Recover/.test(cause), cause } })
const checkMetadata = (lastCheckSeconds: number) => ({ source: 'reconciliation', occurredAfter: at(lastCheckSeconds) })
const life: RoomLifeBounds = { startedAt: at(0), endedAt: at(3600) }

describe('the calculation of on-air periods', () => {
  it('ends a period when the account leaves its seat or goes offline, or when the room is destroyed', () => {
    const events = [seats(10, { 0: 'anna', 1: 'ben', 2: 'eve' }), seats(100, { 1: null }), presence(200, 'eve', 'Leave')]
    expect(buildOnAirPeriods(life, events)).toEqual([
      { account: 'anna', seat: 0, since: at(10), until: at(3600), endedBy: 'room-ended' },
      { account: 'ben', seat: 1, since: at(10), until: at(100), endedBy: 'left-seat' },
      { account: 'eve', seat: 2, since: at(10), until: at(200), endedBy: 'offline' },
    ])
  })

  it('frees the old seat when an account moves, even if the callback lists only the new seat', () => {
    const events = [seats(10, { 0: 'anna' }), seats(50, { 2: 'anna' })]
    expect(buildOnAirPeriods(life, events)).toMatchObject([
      { seat: 0, until: at(50), endedBy: 'left-seat' },
      { seat: 2, since: at(50) },
    ])
    expect(getOccupiedSeats(life, events)).toEqual([{ index: 2, account: 'anna' }])
  })

  it('does not put an offline account back on air when a callback repeats its seat assignment', () => {
    const events = [seats(10, { 0: 'anna' }), presence(20, 'anna', 'Leave'), seats(30, { 0: 'anna', 1: null })]
    expect(buildOnAirPeriods(life, events)).toMatchObject([{ until: at(20) }])
    expect(buildOnAirPeriods(life, [...events, seats(40, { 1: 'anna' })])).toMatchObject([{ until: at(20) }, { seat: 1, since: at(40) }])
  })

  it('backdates the end of a period by up to 110 seconds when a lost heartbeat is reported, but never to before its start', () => {
    const events = [
      seats(10, { 0: 'anna' }),
      presence(500, 'anna', 'HeartbeatInterrupt'),
      presence(600, 'anna', 'HeartbeatRecover'),
      seats(650, { 0: null }),
      presence(650, 'anna', 'HeartbeatInterrupt'),
    ]
    expect(buildOnAirPeriods(life, events)).toMatchObject([
      { since: at(10), until: null, untilWithin: { after: at(390), by: at(500) }, endedBy: 'offline' },
      { since: at(600), until: null, untilWithin: { after: at(600), by: at(650) }, endedBy: 'offline' },
    ])
  })

  it('reports a time range for a seat change found by reconciliation, and the exact time once the callback arrives', () => {
    const events = [seats(10, { 0: 'anna' }), seats(900, { 0: 'ben' }, checkMetadata(300))]
    expect(buildOnAirPeriods(life, events)).toMatchObject([
      { account: 'anna', until: null, untilWithin: { after: at(300), by: at(900) }, endedBy: 'reconciliation' },
      { account: 'ben', since: null, sinceWithin: { after: at(300), by: at(900) } },
    ])
    expect(buildOnAirPeriods(life, [...events, seats(400, { 0: 'ben' })])).toMatchObject([{ until: at(400) }, { since: at(400) }])
  })

  it('counts on-air time up to the earliest possible end if the room was destroyed at an unknown time', () => {
    const supersededLife = { startedAt: at(0), endedAt: null, endedWithin: { after: at(100), by: at(5000) } }
    const periods = buildOnAirPeriods(supersededLife, [seats(10, { 0: 'anna' }), seats(50, { 1: 'ben' }), seats(200, { 2: 'eve' })])!
    expect(sumOnAirTime(periods, start)).toEqual({
      onAir: [
        { account: 'anna', seconds: 90 },
        { account: 'ben', seconds: 50 },
        { account: 'eve', seconds: 0 },
      ],
      onAirSeconds: 90,
    })
  })

  it('ignores seats from other broadcasts, and returns null if the broadcast has no seat events', () => {
    const events = [seats(-10, { 0: 'anna' }), presence(5, 'anna', 'Enter'), seats(3600, { 0: 'ben' })]
    expect(buildOnAirPeriods(life, events)).toBeNull()
    expect(buildOnAirPeriods(life, [...events, seats(20, { 1: null })])).toEqual([])
  })

  it('returns the same periods for any order of arrival and any duplicates', async () => {
    const times = fc.integer({ min: -2, max: 12 }).map((step) => start + step * 60_000)
    const withShuffled = arbitraryOnAirEvents(times).chain((events) =>
      fc.tuple(fc.constant(events), fc.shuffledSubarray([...events, ...events], { minLength: 2 * events.length })),
    )
    await fc.assert(
      fc.property(withShuffled, ([events, shuffled]) => {
        expect(buildOnAirPeriods(life, shuffled)).toEqual(buildOnAirPeriods(life, events))
      }),
      { numRuns: scaleCaseCount(2000) },
    )
  })
})

describe('a seat that is taken before the create', () => {
  it.each([
    ['counts from the create if it is up to 1 s early', [seats(-1, { 0: 'anna' })], undefined, [{ since: at(0), until: at(3600) }]],
    ['is ignored if it is earlier', [seats(-1.002, { 0: 'anna' })], undefined, null],
    ['belongs to the previous broadcast until that ends', [seats(-0.5, { 0: 'anna' })], at(-0.25), null],
    ['counts once the previous broadcast has ended', [seats(-0.5, { 0: 'anna' })], at(-0.5), [{ since: at(0) }]],
    ['does not count if it is left before the create', [seats(-0.25, { 0: null }), seats(-0.5, { 0: 'anna' })], undefined, []],
    ['is not implied by a freed seat', [seats(-0.5, { 0: null })], undefined, null],
  ])('%s', (_, events, previousEnd, periods) => {
    expect(replayOnAirEvents({ ...life, previousEnd }, events, ['anna'])).toMatchObject({ periods })
  })
})

it('ignores a later event that repeats the ID of a seat event', () => {
  const original = seats(0, { 0: 'anna' })
  expect(buildOnAirPeriods(life, [original, { ...seats(100, { 0: 'ben' }), id: original.id }])).toEqual(buildOnAirPeriods(life, [original]))
})

describe('on-air warnings', () => {
  const listWarnings = (events: OnAirEvent[], owners = ['anna']) => replayOnAirEvents(life, events, owners).warnings

  it.each([
    ['Enter HeartbeatInterrupt HeartbeatRecover Leave Enter', []],
    ['HeartbeatInterrupt Enter HeartbeatInterrupt Kicked', []],
    ['HeartbeatInterrupt Leave', ['report-missing']],
    ['HeartbeatRecover', ['report-missing']],
    ['Leave HeartbeatRecover', ['report-missing']],
    ['HeartbeatInterrupt HeartbeatInterrupt', ['report-missing']],
    ['Leave HeartbeatInterrupt', ['report-missing']],
    ['Enter Enter', ['report-missing']],
    ['Leave Leave', ['report-missing']],
  ])('for the reports %s are %j', (causes, warnings) => {
    const reports = causes.split(' ').map((cause, index) => presence(200 * (index + 1), 'anna', cause))
    expect(listWarnings([seats(0, { 0: 'anna' }), ...reports])).toEqual(warnings)
  })

  it("ignore a gap in a viewer's reports, and a report that was stored twice", () => {
    const reports = [presence(1, 'anna', 'Enter'), presence(1, 'anna', 'Enter'), presence(5, 'ben', 'HeartbeatRecover')]
    expect(listWarnings([...reports, seats(10, { 0: 'anna', 1: 'ben' })])).toEqual([])
  })

  it('report a change that a check found, until its callback arrives', () => {
    const events = [seats(0, { 0: 'anna' }), seats(100, { 0: null }, checkMetadata(50))]
    expect(listWarnings(events)).toEqual(['report-missing'])
    expect(listWarnings([...events, seats(70, { 0: null })])).toEqual([])
  })

  it('report that no owner was seated, or that one was seated only through a bot', () => {
    expect(listWarnings([])).toEqual([])
    expect(listWarnings([seats(0, { 0: 'eve' })])).toEqual(['owner-never-seated'])
    expect(listWarnings([seats(0, { 0: 'ben' })], ['anna', 'ben'])).toEqual([])
    expect(listWarnings([seats(0, { 0: 'ben', 1: 'live_obs_anna' })], ['anna', 'ben'])).toEqual(['owner-never-seated'])
  })
})
