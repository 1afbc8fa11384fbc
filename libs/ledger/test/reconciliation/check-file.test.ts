import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createNonRoomEvent } from '#store'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { CheckFile } from '../../src/reconciliation/check-file.js'
import { UnchangedRoomCache } from '../../src/rooms/unchanged-checks.js'

let dataDir: string
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'room-ledger-'))
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
})
afterEach(() => {
  vi.useRealTimers()
  rmSync(dataDir, { recursive: true, force: true })
})

const check = { observedAt: '2026-03-01T11:00:00.000Z', fields: ['owner'] }
const readFile = () => readFileSync(join(dataDir, 'checks.json'), 'utf8')

/** Starts a process whose store has one room, with an event at each of the given seconds. */
const start = async (seconds: readonly number[], { roomId = 'hall', isActive = true, caughtUp = true } = {}) => {
  const store = createMemoryStore()
  const events = seconds.map((second) => createNonRoomEvent('RoomUpdated', {}, new Date(second * 1000).toISOString()))
  await store.append(`room-${roomId}`, events, 'any')
  const cache = new UnchangedRoomCache(store)
  const logger = { warn: vi.fn<() => void>() }
  const roomIndex = { status: () => ({ caughtUp }), activeRooms: ({ after }) => (isActive && !after ? [roomId] : []) }
  const file = new CheckFile({ dataDir, cache, roomIndex, logger })
  file.start()
  return { cache, file, logger }
}

const saveChecks = async (roomId = 'hall') => {
  const { cache, file } = await start([1, 2], { roomId })
  await cache.remember(roomId, 'room', check)
  await cache.remember(roomId, 'seats', check)
  await file.stop()
}

describe('the file of unchanged checks', () => {
  it('keeps the checks of a room and of its seats across a restart and later events', async () => {
    await saveChecks()
    const { cache } = await start([1, 2, 3])
    expect([await cache.get('hall', 'room'), await cache.get('hall', 'seats')]).toMatchObject([check, check])
  })

  it('is saved within a minute', async () => {
    const { cache, file } = await start([1])
    await cache.remember('hall', 'room', check)
    await vi.advanceTimersByTimeAsync(59_000)
    vi.useRealTimers()
    await expect.poll(readFile).toContain(check.observedAt)
    await file.stop()
  })

  it.each([[[1]], [[1, 9]], [[8, 9]]])('ignores a check whose events a restore has lost (events at %j)', async (seconds) => {
    await saveChecks()
    expect(await (await start(seconds)).cache.get('hall', 'room')).toBeUndefined()
  })

  it('holds nothing that depends on the room ID', async () => {
    await saveChecks('live_anna')
    const text = readFile()
    await saveChecks('live_ben')
    expect(readFile()).toBe(text)
  })

  it.each([
    ['forgets a room that has ended', { isActive: false }, false],
    ['keeps an active room', {}, true],
    ['keeps every room while the index is rebuilt', { isActive: false, caughtUp: false }, true],
  ])('%s', async (_, options, isKept) => {
    await saveChecks()
    const { file } = await start([1, 2], options)
    await vi.advanceTimersByTimeAsync(600_000)
    await file.stop()
    expect(readFile().includes(check.observedAt)).toBe(isKept)
  })

  it.each(['[{"key":', '[{"key":"1","room":{"observedAt":7}}]'])('warns about the damaged content %s, and replaces it', async (text) => {
    writeFileSync(join(dataDir, 'checks.json'), text)
    const { file, logger } = await start([1])
    await file.stop()
    expect([logger.warn.mock.calls.length, readFile()]).toEqual([1, '[]'])
  })

  it('warns if it cannot be written, and still stops', async () => {
    const { cache, file, logger } = await start([1])
    await cache.remember('hall', 'room', check)
    rmSync(dataDir, { recursive: true })
    await file.stop()
    expect(logger.warn).toHaveBeenCalledExactlyOnceWith(expect.anything(), expect.stringContaining('cannot be written'))
  })
})
