import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { KeyedMutex } from '#async'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { PublicRoomScan } from '../src/reconciliation/public-rooms.js'
import { createRoomLedger } from '../src/rooms/room-ledger.js'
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
  const scan = new PublicRoomScan({
    live: { getRoomList, getRoomInfo: async ({ roomId }) => ({ outcome: 'ok', room: toRoom(roomId) }) },
    ledger: createRoomLedger(createMemoryStore(), { sdkAppId: 1, now }),
    roomMutex: new KeyedMutex(),
    now,
    rate: 1,
    quietMs: 3_000,
    confirmationTimeoutMs: 30_000,
    countActive: () => 0,
    findGaps: () => [],
    getCoveredSince: () => since,
    isReady: async () => true,
    onAdopted: (roomId) => adopted.push(roomId),
    onError: (error) => expect.unreachable(error.message),
    ...overrides,
  })
  scan.start()
  onTestFinished(() => scan.stop())
  return { getRoomList, listAdoptedAfter: (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000).then(() => adopted) }
}

describe('the scan of the public rooms', () => {
  it('adopts only rooms that were created since coverage began, and first waits for their callbacks', async () => {
    const { listAdoptedAfter } = startScan({ old: secondsAgo(3_601), new: secondsAgo(60) })
    expect(await listAdoptedAfter(30)).toEqual([])
    expect(await listAdoptedAfter(100)).toEqual(['new'])
  })

  it('waits only briefly for a room that was created in a gap that has ended', async () => {
    const gap = { from: 0, to: Date.now() }
    const { listAdoptedAfter } = startScan({ new: secondsAgo(60) }, { findGaps: () => [gap] })
    expect(await listAdoptedAfter(3)).toEqual([])
    expect(await listAdoptedAfter(2)).toEqual(['new'])
  })

  it('waits again if the room ID is reused in the meantime', async () => {
    const rooms = { hall: now() }
    const { listAdoptedAfter } = startScan(rooms, { rate: 0.2 })
    await listAdoptedAfter(29)
    rooms.hall = now()
    expect(await listAdoptedAfter(30)).toEqual([])
    expect(await listAdoptedAfter(30)).toEqual(['hall'])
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
