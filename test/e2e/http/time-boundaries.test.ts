// Each row names a moment, and what a request returns 1 ms before it, at it, and 1 ms after it.
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { createFlowWorld } from '../../support/service/flow-world.js'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import type { World } from '../../support/service/world.js'

const minute = 60_000
const zone = 'Asia/Shanghai'
const midnight = Date.parse('2026-03-11T00:00:00+08:00')
/** When the events of the room `hall` occurred. Each is recorded `delayMs` later. */
const [created, seated, transferred, unseated, destroyed] = [10, 20, 30, 40, 50].map((n) => midnight + n * minute)
const delayMs = 5_000
const [requested, audited, now] = [60, 70, 80].map((n) => midnight + n * minute)
const gap = { from: midnight - 600 * minute, to: midnight - 590 * minute }
const offsets = [-1, 0, 1]
const toTimestamp = (time: number): string => new Date(time).toISOString()

let world: World
const get = (path: string) => world.api('get', path)
const getItems = async (path: string) => (await get(path).expect(200)).body.items
const mapOffsets = (read) => Array.fromAsync(offsets, (offset) => read(offset))
/** Requests the path three times, with a time around `moment` at its end. */
const requestAround = (path: string, moment: number, read) =>
  mapOffsets(async (offset) => read(await get(path + toTimestamp(moment + offset))))
const countItems = ({ body }) => body.items.length

const recordHall = async (): Promise<void> => {
  const transfer = { CallbackCommand: 'Live.CallbackAfterChangeOwner', RoomId: 'hall', Operator_Account: 'mia', EventTime: transferred }
  for (const callback of [
    buildCreateCallback('hall', 'ann', created),
    buildSeatsCallback('hall', { 0: 'ann' }, seated),
    { ...transfer, OriginalOwner_Account: 'ann', CurrentOwner_Account: 'ben' },
    buildSeatsCallback('hall', { 0: null }, unseated),
    buildDestroyCallback('hall', destroyed),
  ]) {
    vi.setSystemTime(callback.EventTime + delayMs)
    await sendCallbacks(world, callback)
  }
}

/** Records a broadcast with 7 coins, whose host is on air throughout. */
const recordShow = (roomId: string, start: number, end: number): Promise<void> =>
  sendCallbacks(world, buildCreateCallback(roomId, roomId, start), buildSeatsCallback(roomId, { 0: roomId }, start), {
    ...buildDestroyCallback(roomId, end),
    Statistic: { TotalGiftCoins: 7 },
  })

beforeAll(async () => {
  // If only the date stood still, the ledger's clock would advance at half speed.
  vi.useFakeTimers({ toFake: ['Date', 'performance'], now: created })
  world = await createFlowWorld({ LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' })
  await recordHall()
  await sendCallbacks(world, buildCreateCallback('stage', 'cy', created))
  vi.setSystemTime(requested)
  await world.api('patch', '/v1/rooms/stage').send({ roomName: 'Renamed' })
  vi.setSystemTime(audited)
  await get('/v1/audit/owner?roomId=stage').expect(200)
  vi.setSystemTime(now)
  await world
    .api('post', '/v1/coverage')
    .send({ from: toTimestamp(gap.from), to: toTimestamp(gap.to), reason: 'Outage' })
    .expect(201)
  for (const offset of offsets) {
    await recordShow(`ends${offset}`, midnight - minute, midnight + offset)
    await recordShow(`starts${offset}`, midnight + offset, midnight + minute)
  }
})
afterAll(async () => {
  await world.close().finally(() => vi.useRealTimers())
})

describe('a point-in-time query', () => {
  const readOwner = ({ body }) => body.owner
  const readLastOwner = ({ body }) => body.items.at(-1).to
  const readStatus = ({ status }) => status

  it.each([
    ['/v1/rooms/hall?at=', created, readStatus, [404, 200, 200]],
    ['/v1/rooms/hall?at=', transferred, readOwner, ['ann', 'ben', 'ben']],
    ['/v1/rooms/hall?at=', destroyed, ({ body }) => body.status, ['active', 'destroyed', 'destroyed']],
    ['/v1/rooms/hall?at=', now + minute, readStatus, [200, 200, 400]],
    ['/v1/rooms/hall?knownAt=', created + delayMs, readStatus, [404, 200, 200]],
    ['/v1/rooms/hall?knownAt=', transferred + delayMs, readOwner, ['ann', 'ben', 'ben']],
    ['/v1/rooms/hall?knownAt=', now + minute, readStatus, [200, 200, 400]],
    ['/v1/rooms/hall/history?at=', transferred, countItems, [1, 2, 2]],
    ['/v1/rooms/hall/history?knownAt=', transferred + delayMs, countItems, [1, 2, 2]],
    ['/v1/rooms/stage/history?include=operations&types=RoomUpdateRequested&at=', requested, countItems, [0, 1, 1]],
    ['/v1/rooms/stage/history?include=operations&types=RoomUpdateRequested&knownAt=', requested, countItems, [0, 1, 1]],
    ['/v1/rooms/hall/owners?at=', transferred, readLastOwner, ['ann', 'ben', 'ben']],
    ['/v1/rooms/hall/owners?knownAt=', transferred + delayMs, readLastOwner, ['ann', 'ben', 'ben']],
    ['/v1/accounts/ann/ownerships?at=', created, countItems, [0, 1, 1]],
    ['/v1/accounts/ann/ownerships?at=', transferred, countItems, [1, 0, 0]],
    ['/v1/accounts/ben/ownerships?at=', transferred, countItems, [0, 1, 1]],
    ['/v1/accounts/ben/ownerships?at=', destroyed, countItems, [1, 0, 0]],
    ['/v1/accounts/ben/ownerships?knownAt=', transferred + delayMs, countItems, [0, 1, 1]],
    ['/v1/audit/owner?roomId=hall&at=', created, readOwner, [null, 'ann', 'ann']],
    ['/v1/audit/owner?roomId=hall&at=', transferred, readOwner, ['ann', 'ben', 'ben']],
    ['/v1/audit/owner?roomId=hall&at=', destroyed, readOwner, ['ben', null, null]],
    ['/v1/audit/report?roomId=hall&at=', created, readStatus, [404, 200, 200]],
    [
      `/v1/audit/owner?roomId=hall&at=${transferred}&knownAt=`,
      transferred + delayMs,
      ({ body }) => body.knownThen.owner,
      ['ann', 'ben', 'ben'],
    ],
    ['/v1/rooms/hall/on-air?at=', seated, countItems, [0, 1, 1]],
    ['/v1/rooms/hall/on-air?at=', unseated, countItems, [1, 0, 0]],
  ])('changes at the exact millisecond (row %#: %s)', async (path, moment, read, expected) => {
    expect(await requestAround(path, moment, read)).toEqual(expected)
  })

  it('knows an unreported change only from the end of its bounds, and doubts it only after their start', async () => {
    const transfer = { CallbackCommand: 'Live.CallbackAfterChangeOwner', RoomId: 'gap', EventTime: transferred }
    await sendCallbacks(world, buildCreateCallback('gap', 'cy', created), {
      ...transfer,
      OriginalOwner_Account: 'di',
      CurrentOwner_Account: 'ed',
    })

    expect(await requestAround('/v1/rooms/gap?at=', created, readOwner)).toEqual([undefined, 'cy', null])
    expect(await requestAround('/v1/rooms/gap?at=', transferred, readOwner)).toEqual([null, 'ed', 'ed'])
  })
})

describe('a range', () => {
  const countExported = ({ text }) => text.split('\n').filter((line) => line.includes('"OwnerChanged"')).length
  const countDeclared = ({ body }) => body.items.filter(({ cause }) => cause === 'declared').length

  it.each([
    ['/v1/rooms?roomId=hall&updatedSince=', destroyed, countItems],
    ['/v1/rooms?roomId=hall&recordedSince=', destroyed + delayMs, countItems],
    ['/v1/rooms/hall/history?types=OwnerChanged&from=', transferred, countItems],
    ['/v1/operations?since=', requested, countItems],
    ['/v1/rooms/stage/operations?since=', requested, countItems],
    ['/v1/owner-changes?roomId=hall&from=', transferred, countItems],
    ['/v1/broadcasts?roomId=hall&recordedSince=', destroyed + delayMs, countItems],
    ['/v1/events?roomId=hall&types=OwnerChanged&after=', transferred + delayMs, ({ body }) => body.events.length],
    ['/v1/audit/owner-changes?roomId=hall&from=', transferred, countItems],
    ['/v1/audit/activity?person=mia&from=', transferred, countItems],
    ['/v1/audit/anomalies?roomId=hall&kind=operator-new-to-room&routine=false&since=', transferred + delayMs, countItems],
    ['/v1/audit/access-log?roomId=stage&from=', audited, ({ body }) => body.items.filter(({ at }) => at === toTimestamp(audited)).length],
    ['/v1/audit/export?roomId=hall&from=', transferred, countExported],
  ])('includes an event at its start: %s', async (path, moment, count) => {
    expect(await requestAround(path, moment, count)).toEqual([1, 1, 0])
  })

  it.each([
    ['/v1/rooms/hall/history?types=OwnerChanged&to=', transferred, countItems],
    ['/v1/owner-changes?roomId=hall&to=', transferred, countItems],
    ['/v1/audit/owner-changes?roomId=hall&to=', transferred, countItems],
    ['/v1/audit/activity?person=mia&to=', transferred, countItems],
    ['/v1/audit/anomalies?roomId=hall&kind=operator-new-to-room&routine=false&until=', transferred + delayMs, countItems],
    ['/v1/audit/access-log?roomId=stage&to=', audited, countItems],
    ['/v1/audit/export?roomId=hall&to=', transferred, countExported],
  ])('excludes an event at its end: %s', async (path, moment, count) => {
    expect(await requestAround(path, moment, count)).toEqual([0, 0, 1])
  })

  it.each([
    ['/v1/broadcasts?roomId=hall&', created, destroyed, countItems],
    ['/v1/broadcasts/summary?by=room&roomId=hall&', created, destroyed, countItems],
    ['/v1/broadcasts/summary?by=owner&owner=ben&', transferred, destroyed, countItems],
    ['/v1/rooms/hall/on-air?', seated, unseated, countItems],
    ['/v1/coverage?', gap.from, gap.to, countDeclared],
  ])('excludes a period that only touches it: %s', async (path, start, end, count) => {
    expect(await requestAround(`${path}from=`, end, count)).toEqual([1, 0, 0])
    expect(await requestAround(`${path}to=`, start, count)).toEqual([0, 0, 1])
  })

  it.each([
    ['/v1/broadcasts?roomId=ends0&to=', ({ body }) => body.items[0].totalsInRange, [false, true, true]],
    ['/v1/broadcasts?roomId=ends0&to=', ({ body }) => body.items[0].secondsInRange, [59.999, 60, 60]],
    ['/v1/broadcasts/summary?by=room&roomId=ends0&to=', ({ body }) => body.items[0].giftCoins, [0, 7, 7]],
    ['/v1/broadcasts/summary?by=room&roomId=ends0&from=', ({ body }) => body.items[0]?.giftCoins, [7, undefined, undefined]],
  ])('has the totals of a broadcast that ends at its end, but not at its start (row %#: %s)', async (path, read, expected) => {
    expect(await requestAround(path, midnight, read)).toEqual(expected)
  })

  it.each([
    ['started', `to=${now}&from=`, created, [1, 1, 0]],
    ['started', `from=${midnight}&to=`, created, [0, 0, 1]],
    ['ended', `to=${now}&from=`, destroyed, [1, 0, 0]],
    ['ended', `from=${midnight}&to=`, destroyed, [0, 1, 1]],
  ])('counts a broadcast as %s in a series with %s', async (field, range, moment, expected) => {
    const sum = ({ body }) => body.items.reduce((total, item) => total + item[field], 0)

    expect(await requestAround(`/v1/broadcasts/series?step=hour&roomId=hall&${range}`, moment, sum)).toEqual(expected)
  })

  it('resolves only a gap that lies wholly within it', async () => {
    const resolve = async (from: number, to: number) =>
      (await world.api('post', '/v1/coverage/resolutions').send({ from: toTimestamp(from), to: toTimestamp(to), reason: 'Imported' }))
        .status

    expect([await resolve(gap.from + 1, gap.to), await resolve(gap.from, gap.to - 1), await resolve(gap.from, gap.to)]).toEqual([
      409, 409, 201,
    ])
  })
})

describe('midnight in a time zone', () => {
  const days = `from=2026-03-10&to=2026-03-12&zone=${zone}`

  // A cell is the day of March, the seconds, and the coins.
  it.each([
    ['ends-1', [[10, 59.999, 7]]],
    ['ends0', [[10, 60, 7]]],
    [
      'ends1',
      [
        [10, 60, 0],
        [11, 0.001, 7],
      ],
    ],
    [
      'starts-1',
      [
        [10, 0.001, 0],
        [11, 60, 7],
      ],
    ],
    ['starts0', [[11, 60, 7]]],
    ['starts1', [[11, 59.999, 7]]],
  ])('divides the broadcast %s among the days of a summary', async (roomId, expected) => {
    for (const by of ['day', 'owner-day']) {
      const items = await getItems(`/v1/broadcasts/summary?by=${by}&roomId=${roomId}&${days}`)
      expect(items.map(({ key, seconds, giftCoins }) => [Number(key.slice(8, 10)), seconds, giftCoins])).toEqual(expected)
      expect(items.map(({ onAirSeconds }) => onAirSeconds)).toEqual(items.map(({ seconds }) => seconds))
    }
  })

  it.each([
    ['ends-1', { started: [1, 0], ended: [1, 0], peakOpen: [1, 0] }],
    ['ends0', { started: [1, 0], ended: [1, 0], peakOpen: [1, 0] }],
    ['ends1', { started: [1, 0], ended: [0, 1], peakOpen: [1, 1] }],
    ['starts-1', { started: [1, 0], ended: [0, 1], peakOpen: [1, 1] }],
    ['starts0', { started: [0, 1], ended: [0, 1], peakOpen: [0, 1] }],
    ['starts1', { started: [0, 1], ended: [0, 1], peakOpen: [0, 1] }],
  ])('divides the broadcast %s between two steps of a series', async (roomId, expected) => {
    const items = await getItems(
      `/v1/broadcasts/series?step=day&roomId=${roomId}&from=${midnight - minute}&to=${midnight + minute}&zone=${zone}`,
    )

    expect(Object.fromEntries(Object.keys(expected).map((field) => [field, items.map((item) => item[field])]))).toEqual(expected)
  })

  it.each([
    ['from', 'ends', [0, 0, 1]],
    ['to', 'starts', [1, 0, 0]],
  ])('is what a date in %s means', async (parameter, prefix, expected) => {
    const count = async (offset) => (await getItems(`/v1/broadcasts?roomId=${prefix}${offset}&${parameter}=2026-03-11&zone=${zone}`)).length

    expect(await mapOffsets(count)).toEqual(expected)
  })
})

describe("a callback's time", () => {
  it.each([
    ['60 s after its receipt', now + minute, ['eventTime', 'eventTime', 'received']],
    ['the start of 2015', Date.UTC(2015, 0, 1), ['received', 'eventTime', 'eventTime']],
  ])('is still plausible at %s', async (_, moment, expected) => {
    const readTimeSource = async (offset) => {
      const roomId = `dated-${moment + offset}`
      await sendCallbacks(world, buildCreateCallback(roomId, 'cy', moment + offset))
      return (await getItems(`/v1/rooms/${roomId}/history`))[0].timeSource
    }

    expect(await mapOffsets(readTimeSource)).toEqual(expected)
  })

  it.each([
    ['1 s before a create', created - 1_000, [0, 1, 1]],
    ['a destroy', destroyed, [1, 0, 0]],
  ])('puts a seat in a broadcast or not, around %s', async (_, moment, expected) => {
    const countPeriods = async (offset) => {
      const roomId = `seat-${moment + offset}`
      const seat = buildSeatsCallback(roomId, { 0: 'cy' }, moment + offset)
      await sendCallbacks(world, buildCreateCallback(roomId, 'cy', created), seat, buildDestroyCallback(roomId, destroyed))
      return (await getItems(`/v1/rooms/${roomId}/on-air`)).length
    }

    expect(await mapOffsets(countPeriods)).toEqual(expected)
  })

  it('proves another broadcast with any destroy that has another time than the previous one', async () => {
    const countBroadcasts = async (offset) => {
      const roomId = `twice${offset}`
      const destroys = [destroyed, destroyed + offset].map((time) => buildDestroyCallback(roomId, time))
      await sendCallbacks(world, buildCreateCallback(roomId, 'cy', created), ...destroys)
      return (await getItems(`/v1/broadcasts?roomId=${roomId}`)).length
    }

    expect(await mapOffsets(countBroadcasts)).toEqual([2, 1, 2])
  })
})
