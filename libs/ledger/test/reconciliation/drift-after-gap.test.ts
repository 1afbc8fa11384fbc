import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { decideObservation } from '#room'
import { createRoomIds, ownedBy, rejectedWith, setUpDriftScan } from './drift-fixture.js'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance', 'Date'] }))
afterEach(() => void vi.useRealTimers())

const pass = (ms = 3_000) => vi.advanceTimersByTimeAsync(ms)

const setUp = async (overrides = {}) => {
  const roomIds = createRoomIds(40)
  const scan = await setUpDriftScan(roomIds, overrides)
  await pass()
  return {
    ...scan,
    addGap: () => scan.gaps.push({ from: Date.now() - 1_000, to: Date.now(), cause: 'not-running' }),
    /** The vendor no longer has the first rooms. */
    lose: (count: number, respond = ownedBy('anna')) =>
      (scan.vendor.respond = (roomId) => (roomIds.indexOf(roomId) < count ? rejectedWith(100004)() : respond(roomId))),
    readOutcome: async () => {
      await pass()
      const rooms = await Promise.all(roomIds.map(scan.ledger.load))
      return [(await scan.hold.read()).state, rooms.filter(({ life }) => life?.status === 'destroyed').length]
    },
    observe: (roomId: string) => {
      const observation = { roomId, exists: true, owner: 'ben', sentAt: new Date().toISOString(), eventId: () => crypto.randomUUID() }
      return scan.ledger.record(roomId, (state) => decideObservation(state, observation))
    },
  }
}

describe('rooms that are missing after a coverage gap', () => {
  it.each([15, 39])('end without a hold if the vendor confirms another room (%i of 40)', async (count) => {
    const { drift, addGap, lose, readOutcome, holdAlerts } = await setUp()
    addGap()
    lose(count)
    drift.start()
    expect([await readOutcome(), holdAlerts]).toEqual([['running', count], []])
  })

  it('end without a hold if the only other room has just changed', async () => {
    const { drift, addGap, lose, observe, readOutcome, holdAlerts } = await setUp({ graceMs: 2_000 })
    addGap()
    lose(39)
    await observe('room-039')
    drift.start()
    expect([await readOutcome(), holdAlerts]).toEqual([['running', 39], []])
  })

  it('stay on hold while the other rooms have another CreateTime, although the scan has recorded it', async () => {
    const { drift, addGap, lose, readOutcome } = await setUp()
    const createdAt = new Date().toISOString()
    addGap()
    await pass()
    lose(15, (roomId) => ({ outcome: 'ok', vendor: {}, room: { roomId, owner: 'anna', info: {}, createdAt } }))
    drift.start()
    expect(await readOutcome()).toEqual(['held', 0])
    addGap()
    expect(await readOutcome()).toEqual(['held', 0])
  })

  it('count toward a hold if a check saw them after the gap, until a later gap explains them', async () => {
    const { drift, addGap, lose, readOutcome } = await setUp()
    addGap()
    drift.start()
    await pass()
    lose(15)
    expect(await readOutcome()).toEqual(['held', 0])
    addGap()
    expect(await readOutcome()).toEqual(['running', 15])
  })

  it('are left out of a hold for rooms that were seen later', async () => {
    const { drift, addGap, lose, observe, readOutcome, holdAlerts } = await setUp()
    addGap()
    await Promise.all(createRoomIds(12).map(observe))
    await pass()
    lose(30)
    drift.start()
    expect([await readOutcome(), holdAlerts]).toEqual([['held', 18], [12]])
  })

  it('end only once a clock that is ahead has been corrected, which is reported once', async () => {
    const getOffset = vi.fn<() => object>(() => ({ earliestMs: -8 * 3_600_000, latestMs: -8 * 3_600_000 }))
    const onClockAhead = vi.fn<() => void>()
    const { drift, lose, readOutcome } = await setUp({ vendorClock: { getOffset }, onClockAhead })
    lose(1)
    drift.start()
    expect(await readOutcome()).toEqual(['running', 0])
    getOffset.mockImplementation(() => ({ earliestMs: 0, latestMs: 0 }))
    expect(await readOutcome()).toEqual(['running', 1])
    expect(onClockAhead).toHaveBeenCalledOnce()
  })
})

describe('a scan that rests between rounds', () => {
  it('checks a single room every 30 s, but at once after a gap, and confirms a missing room without resting', async () => {
    const { drift, vendor, gaps, ledger, checkedRoomIds } = await setUpDriftScan(['hall'], { rate: 1, minRoundMs: 30_000, pauses: {} })
    drift.start()
    await pass(10_000)
    checkedRoomIds.length = 0
    await pass(300_000)
    expect(checkedRoomIds).toHaveLength(10)

    gaps.push({ from: Date.now() - 120_000, to: Date.now(), cause: 'not-running' })
    await pass(2_000)
    expect(checkedRoomIds.length).toBeGreaterThan(10)

    await pass(5_000)
    vendor.respond = rejectedWith(100004)
    await pass(35_000)
    expect((await ledger.load('hall')).life?.status).toBe('destroyed')
  })
})
