import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { KeyedMutex } from '#async'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { GracePeriod } from '../../src/reconciliation/grace-period.js'
import { PublicRoomScan } from '../../src/reconciliation/public-rooms.js'
import { createRoomLedger } from '../../src/rooms/room-ledger.js'
import { createRoomIds } from './drift-fixture.js'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance', 'Date'] }))
afterEach(() => void vi.useRealTimers())

const now = () => new Date().toISOString()
const secondsAgo = (seconds: number) => new Date(Date.now() - seconds * 1000).toISOString()

/** @param createTimes The vendor's public rooms. Coverage began an hour ago. */
const startScan = (createTimes: Record<string, string>, overrides = {}) => {
  const toRoom = (roomId: string) => ({ roomId, owner: 'anna', info: {}, createdAt: createTimes[roomId] })
  const getRoomList = vi.fn<(page: object) => Promise<object>>(async ({ next, count }) => {
    const rest = Object.keys(createTimes).slice(Number(next))
    return { outcome: 'ok', rooms: rest.slice(0, count).map(toRoom), next: rest.length > count ? String(Number(next) + count) : '' }
  })
  const since = secondsAgo(3_600)
  const adopted: string[] = []
  const store = createMemoryStore()
  const gracePeriod = new GracePeriod({ store, graceMs: 10_000, onError: (error) => expect.unreachable(String(error)) })
  const ledger = createRoomLedger(store, { sdkAppId: 1, now })
  const scan = new PublicRoomScan({
    gracePeriod,
    live: { getRoomList, getRoomInfo: async ({ roomId }) => ({ outcome: 'ok', room: toRoom(roomId) }) },
    ledger,
    roomMutex: new KeyedMutex(),
    now,
    rate: 1,
    countActive: () => 0,
    getCoveredSince: () => since,
    isReady: async () => true,
    onAdopted: (roomId) => adopted.push(roomId),
    onError: (error) => expect.unreachable(error.message),
    ...overrides,
  })
  scan.start()
  gracePeriod.start()
  onTestFinished(async () => void (await Promise.all([scan.stop(), gracePeriod.stop()])))
  return { ledger, getRoomList, listAdoptedAfter: (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000).then(() => adopted) }
}

describe('the scan of the public rooms', () => {
  it('adopts only rooms that were created since coverage began, and first waits for their callbacks', async () => {
    const { listAdoptedAfter } = startScan({ old: secondsAgo(3_601), new: secondsAgo(60) })
    expect(await listAdoptedAfter(10)).toEqual([])
    expect(await listAdoptedAfter(100)).toEqual(['new'])
  })

  it("compares the creation time with the start of coverage on the vendor's clock", async () => {
    const vendorClock = { getOffset: () => ({ earliestMs: 50_000, latestMs: 50_000 }) }
    const { listAdoptedAfter } = startScan({ old: secondsAgo(3_551), new: secondsAgo(3_549) }, { vendorClock })
    expect(await listAdoptedAfter(100)).toEqual(['new'])
  })

  it('records the room that it read, if the room ID is reused in the meantime', async () => {
    const createdAt = secondsAgo(60)
    const rooms = { hall: createdAt }
    const { ledger, listAdoptedAfter } = startScan(rooms)
    await listAdoptedAfter(9)
    rooms.hall = now()
    expect(await listAdoptedAfter(3)).toEqual(['hall'])
    expect(await ledger.readCreateTime('hall', 0)).toBe(createdAt)
  })

  it('reads every page, also after a failure, with a tenth of the scan rate', async () => {
    const { getRoomList, listAdoptedAfter } = startScan(Object.fromEntries(createRoomIds(50).map((roomId) => [roomId, now()])))
    getRoomList.mockResolvedValueOnce({ outcome: 'unknown' })
    expect(await listAdoptedAfter(100)).toEqual(createRoomIds(50))
    expect(getRoomList).toHaveBeenCalledTimes(10)
  })

  it('stops at an empty page, even if the cursor never ends', async () => {
    const { getRoomList, listAdoptedAfter } = startScan({})
    getRoomList.mockImplementation(async ({ next }) => ({
      outcome: 'ok',
      rooms: [],
      next: Number(next) < 99 ? String(Number(next) + 1) : '',
    }))
    await listAdoptedAfter(5)
    expect(getRoomList).toHaveBeenCalledTimes(1)
  })

  it.each([{ rate: 0 }, { isReady: async () => false }])('does not call the vendor with %o', async (overrides) => {
    const { getRoomList, listAdoptedAfter } = startScan({ new: now() }, overrides)
    await listAdoptedAfter(100)
    expect(getRoomList).not.toHaveBeenCalled()
  })
})
