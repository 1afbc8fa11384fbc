import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { openRoomIndex } from '#index'
import { createCallbackReceiver, createRoomLedger } from '#ledger'
import { createCallbackReader } from '#live-engine'
import { isPlausibleTime } from '#room'
import type { EventStore } from '#store'
import { buildMemberCallback, buildSeatsCallback } from '../../../../test/support/steps/on-air-steps.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createDataDir, now } from '../inbox/intake-fixture.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

const start = Date.now() - 3_600_000
const tomorrow = start + 86_400_000
const seats = (time: number | undefined, account = 'anna') => buildSeatsCallback('show', { 0: account }, time!)
const leave = (time: number | undefined, accounts = ['anna']) => buildMemberCallback('show', 'Leave', accounts, time!)
const oldCallbacks = [
  seats(start, 'noah'),
  seats(undefined),
  seats(tomorrow),
  leave(start, ['anna', 'noah']),
  leave(undefined),
  leave(tomorrow),
]
const toIncoming = (body: object) => ({ body: JSON.stringify(body), receivedFrom: '::1' })

/** Records and indexes a long on-air stream. */
const setUp = async () => {
  const memoryStore = createMemoryStore()
  const probe = { eventsRead: 0, isIndexAvailable: true }
  const store: EventStore = withRawView({
    ...memoryStore,
    async *readStream(...args) {
      for await (const event of memoryStore.readStream(...args)) {
        probe.eventsRead += 1
        yield event
      }
    },
  })
  const index = await openRoomIndex({ store: memoryStore, file: join(createDataDir(), 'directory.db') })
  onTestFinished(() => index.stop())
  const roomIndex: typeof index = {
    ...index,
    readOnAirHistory: (run) => (probe.isIndexAvailable ? index.readOnAirHistory(run) : undefined),
  }
  const read = createCallbackReader({ sdkAppId: 1, adminAccount: 'admin', recordOnAir: true, isPlausible: isPlausibleTime })
  const startReceiver = () => {
    const receiver = createCallbackReceiver({
      store,
      ledger: createRoomLedger(store, { sdkAppId: 1, now }),
      sdkAppId: 1,
      now,
      read,
      roomIndex,
      recordOnAir: true,
    })
    const send = (...bodies: object[]) => Array.fromAsync(bodies, async (body) => (await receiver.receive(toIncoming(body))).kind)
    return { ...receiver, send }
  }
  const running = startReceiver()
  await running.receiveAll([...oldCallbacks, ...Array.from({ length: 600 }, (_, offset) => seats(start + offset))].map(toIncoming))
  await index.start()
  await index.catchUp(120_000)
  probe.eventsRead = 0
  return { probe, receivers: { running, restarted: startReceiver() } }
}

describe.each(['running', 'restarted'] as const)('a long on-air stream in a %s service', (name) => {
  it('records new callbacks and finds old duplicates without reading or caching the stream', async () => {
    const { probe, receivers } = await setUp()
    const { send, onAirStreams } = receivers[name]

    expect(await send(seats(start + 700), seats(start, 'late'), leave(start + 1))).toEqual(['recorded', 'recorded', 'recorded'])
    expect(new Set(await send(...oldCallbacks, leave(start, ['noah']), seats(start + 700)))).toEqual(new Set(['duplicate']))

    expect(probe.eventsRead).toBeLessThan(10)
    expect((await onAirStreams.load('show', { retryKeys: [] })).seatEvents.size).toBe(2)
    expect((await onAirStreams.load('show', { since: new Date(start + 590).toISOString() })).seatEvents.size).toBe(14)
    expect(await onAirStreams.loadSeatHolders('show')).toEqual(new Set(['anna', 'noah', 'late']))
  })

  it('still finds old duplicates if the index becomes unavailable', async () => {
    const { probe, receivers } = await setUp()
    await receivers[name].send(seats(start + 700))

    probe.isIndexAvailable = false

    expect((await receivers[name].onAirStreams.load('show', { since: '' })).seatEvents.size).toBe(604)
    expect(new Set(await receivers[name].send(...oldCallbacks))).toEqual(new Set(['duplicate']))
  })
})
