import { randomUUID } from 'node:crypto'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { decideVendorEvents, decideRequest } from '#room'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { eventually } from '../../../../test/support/runner/eventually.js'
import type { RoomLedger } from '../../src/rooms/room-ledger.js'
import { unreachable, countChecksPerRoom, setUpDriftScan, createRoomIds, ownedBy, rejectedWith } from './drift-fixture.js'

describe('the drift scan', () => {
  it('checks every room once per scan when the room list spans several pages', async () => {
    const { drift, checkedRoomIds } = await setUpDriftScan(createRoomIds(5))
    drift.start()
    await eventually(() => checkedRoomIds.length >= 15)
    expect(checkedRoomIds.slice(0, 15)).toEqual([...createRoomIds(5), ...createRoomIds(5), ...createRoomIds(5)])
    expect(drift.lastRoundMs()).toBeGreaterThan(0)
  })

  it('starts at a random room and still checks all rooms', async () => {
    const { drift, checkedRoomIds } = await setUpDriftScan(createRoomIds(5), { randomActiveRoom: () => 'room-002' })
    drift.start()
    await eventually(() => checkedRoomIds.length >= 7)
    expect(checkedRoomIds.slice(0, 7)).toEqual([...createRoomIds(5).slice(3), ...createRoomIds(5)])
  })

  it('checks every room at ten times its rate after a coverage gap', async () => {
    const { drift, gaps, checkedRoomIds } = await setUpDriftScan(createRoomIds(8), { rate: 1, randomActiveRoom: () => 'room-003' })
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
    onTestFinished(() => void vi.useRealTimers())
    gaps.push({ from: 0, to: Date.now(), cause: 'not-running' })
    drift.start()
    await vi.advanceTimersByTimeAsync(950)
    await drift.stop()
    expect(new Set(checkedRoomIds).size).toBe(8)
  })

  it('writes nothing for unchanged rooms', async () => {
    const { drift, checkedRoomIds, ledger, foundChanges } = await setUpDriftScan(createRoomIds(3))
    drift.start()
    await eventually(() => checkedRoomIds.length >= 9)
    for (const roomId of createRoomIds(3)) {
      expect((await ledger.load(roomId)).facts).toHaveLength(1)
    }
    expect(foundChanges).toEqual([])
  })

  it('checks imported rooms only after the import has ended', async () => {
    let isImporting = true
    const { drift, checkedRoomIds, ledger } = await setUpDriftScan(['imported', 'other'], { isImporting: async () => isImporting })
    const callback = { command: 'c', receivedFrom: 'import', bodySha256: '', contentSha256: '', body: '' }
    const incoming = {
      id: randomUUID(),
      occurredAt: '2026-03-01T10:00:00.000Z',
      timeSource: 'eventTime',
      source: 'callback',
      ours: false,
    } as const
    const fact = { type: 'RoomCreated', data: { roomId: 'imported', owner: 'anna', info: {} } } as const
    await ledger.record('imported', (state) =>
      decideVendorEvents(state, [{ ...incoming, fact, actor: { kind: 'account', id: 'anna' }, callback }]).flat(),
    )
    drift.start()
    await eventually(() => checkedRoomIds.length >= 3)
    expect(new Set(checkedRoomIds)).toEqual(new Set(['other']))
    isImporting = false
    await eventually(() => checkedRoomIds.includes('imported'))
  })

  it('detects an owner change and a room destruction that no callback reported, and stores a time range for each', async () => {
    const { drift, vendor, ledger, foundChanges } = await setUpDriftScan(['given', 'gone', 'same'])
    vendor.respond = (roomId) => (roomId === 'gone' ? rejectedWith(100004)() : ownedBy(roomId === 'given' ? 'ben' : 'anna')(roomId))
    drift.start()
    const destroyedRoom = await eventually(
      () => ledger.load('gone'),
      ({ life }) => life?.status === 'destroyed',
    )
    const expectedMetadata = {
      source: 'reconciliation',
      timeSource: 'observed',
      occurredAfter: destroyedRoom.facts[0]!.metadata.occurredAt,
    }
    expect(destroyedRoom.facts.at(-1)).toMatchObject({ type: 'RoomDestroyed', data: { cause: null }, metadata: expectedMetadata })
    const transferredRoom = await eventually(
      () => ledger.load('given'),
      ({ facts }) => facts.length === 3,
    )
    expect(transferredRoom.facts).toMatchObject([
      { type: 'RoomObserved' },
      { type: 'OwnerChanged', data: { from: 'anna', to: 'ben' }, metadata: { source: 'reconciliation', timeSource: 'observed' } },
      { type: 'RoomObserved' },
    ])
    expect(foundChanges.map(([roomId]) => roomId).toSorted()).toEqual(['given', 'gone'])
  })

  it('does not treat an empty field as a change if no callback has ever reported the field', async () => {
    const { drift, vendor, checkedRoomIds, ledger } = await setUpDriftScan(['one'])
    vendor.respond = (roomId) => ({
      outcome: 'ok',
      vendor: {},
      room: { roomId, owner: 'anna', info: { notice: '', activityStatus: 0, category: [] } },
    })
    drift.start()
    await eventually(() => checkedRoomIds.length >= 3)
    expect((await ledger.load('one')).facts).toHaveLength(1)
    vendor.respond = (roomId) => ({
      outcome: 'ok',
      vendor: {},
      room: { roomId, owner: 'anna', info: { notice: 'On air', activityStatus: 0 } },
    })
    const updatedRoom = await eventually(
      () => ledger.load('one'),
      ({ facts }) => facts.length > 1,
    )
    expect(updatedRoom.facts.at(-1)).toMatchObject({ type: 'RoomObserved', data: { info: { notice: 'On air', activityStatus: 0 } } })
    // The field is now known, so clearing it counts as a change.
    vendor.respond = (roomId) => ({ outcome: 'ok', vendor: {}, room: { roomId, owner: 'anna', info: { notice: '', activityStatus: 0 } } })
    await eventually(async () => (await ledger.load('one')).life?.info.notice === '')
  })

  it('stores a change only once when two instances detect it', async () => {
    const store = createMemoryStore()
    const firstInstance = await setUpDriftScan(createRoomIds(6), {}, store)
    const secondInstance = await setUpDriftScan(
      [],
      { activeRooms: ({ after }) => createRoomIds(6).filter((id) => after === undefined || id > after) },
      store,
    )
    for (const { vendor, drift } of [firstInstance, secondInstance]) {
      vendor.respond = async (roomId) => {
        await new Promise((resolve) => setTimeout(resolve, 5))
        return roomId === 'room-003' ? rejectedWith(100004)() : ownedBy('ben')(roomId)
      }
      drift.start()
    }
    await eventually(
      () => countChecksPerRoom(firstInstance.checkedRoomIds).length === 6 && countChecksPerRoom(secondInstance.checkedRoomIds).length === 6,
    )
    await eventually(async () => (await firstInstance.ledger.load('room-003')).life?.status === 'destroyed')
    await Promise.all([firstInstance.drift.stop(), secondInstance.drift.stop()])
    for (const roomId of createRoomIds(6)) {
      const { facts } = await firstInstance.ledger.load(roomId)
      expect(facts.filter(({ type }) => type === 'OwnerChanged' || type === 'RoomDestroyed')).toHaveLength(1)
    }
  })

  it('skips rooms that are being reconciled, and leaves a value to the operation that is changing it', async () => {
    const { drift, vendor, checkedRoomIds, ledger, foundChanges } = await setUpDriftScan(['busy', 'free', 'taken'], {
      isBeingReconciled: (roomId) => roomId === 'taken',
    })
    vendor.respond = ownedBy('ben')
    const command = { operationId: 'op', requestId: 'id', kind: 'change-owner', roomId: 'busy', parameters: { newOwner: 'ben' } } as const
    await ledger.record('busy', (state) => {
      const decision = decideRequest(state, { ...command, requestedBy: { kind: 'apiKey', id: 'k' } })
      return decision.ok ? decision.events : []
    })
    drift.start()
    await eventually(() => foundChanges.length > 0 && checkedRoomIds.length >= 5)
    expect(new Set(checkedRoomIds)).toEqual(new Set(['busy', 'free']))
    expect(foundChanges.map(([roomId]) => roomId)).toEqual(['free'])
  })

  it('backs off while the vendor is unreachable, and recovers when it returns', async () => {
    const { drift, vendor, checkedRoomIds, ledger } = await setUpDriftScan(createRoomIds(4), {
      rate: 1000,
      pauses: { first: 50, max: 100, round: 0 },
    })
    vendor.respond = unreachable
    const startedAt = performance.now()
    drift.start()
    await eventually(() => checkedRoomIds.length >= 5)
    // Without backoff, the fifth check would come within a few milliseconds. The delays are 50 ms and then 100 ms each.
    expect(performance.now() - startedAt).toBeGreaterThan(300)
    vendor.respond = ownedBy('ben')
    await eventually(async () =>
      (await Promise.all(createRoomIds(4).map((roomId) => ledger.load(roomId)))).every(({ life }) => life?.owner === 'ben'),
    )
  })

  it('does not slow down when the vendor rejects the request for one room', async () => {
    const { drift, vendor, checkedRoomIds } = await setUpDriftScan(createRoomIds(3), { pauses: { first: 60_000, max: 60_000, round: 0 } })
    vendor.respond = (roomId) => (roomId === 'room-001' ? rejectedWith(100006)() : ownedBy('anna')(roomId))
    drift.start()
    await eventually(() => checkedRoomIds.length >= 9)
    expect(countChecksPerRoom(checkedRoomIds.slice(0, 9))).toEqual([3, 3, 3])
  })

  it('checks up to 16 rooms concurrently when the vendor is slow', async () => {
    const { drift, vendor, checkedRoomIds } = await setUpDriftScan(createRoomIds(40), { rate: 2000 })
    const pendingResponses: (() => void)[] = []
    vendor.respond = (roomId) => new Promise((resolve) => void pendingResponses.push(() => resolve(ownedBy('anna')(roomId))))
    drift.start()
    await eventually(() => checkedRoomIds.length >= 16)
    await new Promise((resolve) => setTimeout(resolve, 50))
    expect(checkedRoomIds).toHaveLength(16)
    vendor.respond = ownedBy('anna')
    for (const respond of pendingResponses) {
      respond()
    }
  })

  it('reports an error from the room index and resumes once the index recovers', async () => {
    let isBroken = true
    const { drift, checkedRoomIds, errors } = await setUpDriftScan(['one'], {
      activeRooms: () => {
        if (isBroken) {
          throw new Error('the index is damaged')
        }
        return ['one']
      },
    })
    drift.start()
    await eventually(() => errors.length > 0)
    isBroken = false
    await eventually(() => checkedRoomIds.length > 0)
  })

  it('does not call the vendor if the scan rate is 0 or the scan has been stopped', async () => {
    const disabledScan = await setUpDriftScan(createRoomIds(3), { rate: 0 })
    disabledScan.drift.start()
    const { drift, checkedRoomIds } = await setUpDriftScan(createRoomIds(3))
    drift.start()
    await eventually(() => checkedRoomIds.length > 2)
    await drift.stop()
    const before = checkedRoomIds.length
    await new Promise((resolve) => setTimeout(resolve, 50))
    expect([checkedRoomIds.length, disabledScan.checkedRoomIds]).toEqual([before, []])
  })

  const countDestroyed = async (ledger: RoomLedger, roomIds: readonly string[]): Promise<number> => {
    const rooms = await Promise.all(roomIds.map((roomId) => ledger.load(roomId)))
    return rooms.filter(({ life }) => life?.status === 'destroyed').length
  }

  it('pauses, raises a single alert, and marks no rooms as destroyed when all rooms are missing at the vendor', async () => {
    const { drift, vendor, checkedRoomIds, ledger, holdAlerts, hold } = await setUpDriftScan(createRoomIds(40))
    drift.start()
    await eventually(() => checkedRoomIds.length >= 80)
    vendor.respond = rejectedWith(100004)
    await eventually(() => holdAlerts.length > 0)
    const before = checkedRoomIds.length
    await new Promise((resolve) => setTimeout(resolve, 100))
    expect([checkedRoomIds.length, holdAlerts, await countDestroyed(ledger, createRoomIds(40))]).toEqual([before, [40], 0])
    expect(await hold.read()).toMatchObject({ state: 'held', hold: { missing: 40, looked: 40 }, decision: null })
    expect((await hold.read()).hold!.roomIds.toSorted()).toEqual(createRoomIds(40))
  })

  it.each([10, 11])('marks missing rooms as destroyed if there are at most ten, and pauses otherwise (%i missing)', async (count) => {
    const { drift, vendor, ledger, hold } = await setUpDriftScan(createRoomIds(count), { randomActiveRoom: () => 'room-005' })
    vendor.respond = rejectedWith(100004)
    drift.start()
    const state = await eventually(
      async () => (await hold.read()).state === 'held' || (await countDestroyed(ledger, createRoomIds(count))) === 10,
    )
    expect(state).toBe(true)
    expect([(await hold.read()).state, await countDestroyed(ledger, createRoomIds(count))]).toEqual(
      count === 10 ? ['running', 10] : ['held', 0],
    )
  })

  it('does not pause for consecutive missing rooms that are under 10% of all rooms, and marks them as destroyed', async () => {
    const { drift, vendor, ledger, hold } = await setUpDriftScan(createRoomIds(150), { rate: 1000 })
    const missingIds = createRoomIds(150).slice(20, 33)
    let checks = 0
    vendor.respond = (roomId) => ((checks += 1) > 150 && missingIds.includes(roomId) ? rejectedWith(100004)() : ownedBy('anna')(roomId))
    drift.start()
    await eventually(async () => (await countDestroyed(ledger, missingIds)) === missingIds.length)
    expect((await hold.read()).state).toBe('running')
  })

  it('requires a second approval for rooms that go missing while a mass deletion is awaiting approval', async () => {
    const [missingIds, otherIds] = [createRoomIds(300).slice(0, 252), createRoomIds(300).slice(252)]
    const { drift, vendor, ledger, hold } = await setUpDriftScan(createRoomIds(300), { rate: 2000 })
    vendor.respond = (roomId) => (missingIds.includes(roomId) ? rejectedWith(100004)() : ownedBy('anna')(roomId))
    drift.start()
    const first = await eventually(hold.read, ({ state }) => state === 'held')
    expect([first.hold!.missing, first.hold!.roomIds.toSorted()]).toEqual([252, missingIds])
    vendor.respond = rejectedWith(100004)
    await hold.decide('accept', { kind: 'apiKey', id: 'admin' }, first.hold!.since)
    const second = await eventually(hold.read, ({ state }) => state === 'held')
    expect(second.hold!.roomIds.toSorted()).toEqual(otherIds)
    expect([await countDestroyed(ledger, missingIds), await countDestroyed(ledger, otherIds)]).toEqual([252, 0])
    expect(await hold.decide('accept', { kind: 'apiKey', id: 'admin' }, first.hold!.since)).toBe(false)
  })

  it('completes an approved mass deletion and does not pause again, even if the vendor is briefly unreachable', async () => {
    const { drift, vendor, ledger, hold, holdAlerts } = await setUpDriftScan(createRoomIds(11))
    vendor.respond = rejectedWith(100004)
    drift.start()
    const first = await eventually(hold.read, ({ state }) => state === 'held')
    let checks = 0
    vendor.respond = () => ((checks += 1) <= 11 ? unreachable() : rejectedWith(100004)())
    await hold.decide('accept', { kind: 'apiKey', id: 'admin' }, first.hold!.since)
    await eventually(async () => holdAlerts.length > 1 || (await countDestroyed(ledger, createRoomIds(11))) === 11)
    expect(holdAlerts).toEqual([11])
  })

  it('rechecks the rooms after a mass deletion is approved, and marks a room as destroyed only if it is still missing', async () => {
    const store = createMemoryStore()
    const firstInstance = await setUpDriftScan(createRoomIds(40), {}, store)
    firstInstance.vendor.respond = rejectedWith(100004)
    firstInstance.drift.start()
    await eventually(() => firstInstance.holdAlerts.length > 0)
    await firstInstance.drift.stop()
    expect(await firstInstance.hold.decide('accept', { kind: 'apiKey', id: 'admin' })).toBe(true)

    // Simulate another instance, or a restart.
    const secondInstance = await setUpDriftScan(
      [],
      { activeRooms: ({ after }) => createRoomIds(40).filter((id) => after === undefined || id > after) },
      store,
    )
    const existingIds = createRoomIds(40).slice(0, 3)
    secondInstance.vendor.respond = (roomId) => (existingIds.includes(roomId) ? ownedBy('anna')(roomId) : rejectedWith(100004)())
    secondInstance.drift.start()
    await eventually(async () => (await countDestroyed(secondInstance.ledger, createRoomIds(40))) === 37)
    await eventually(async () => (await secondInstance.hold.read()).state === 'running')
    expect(await countDestroyed(secondInstance.ledger, existingIds)).toBe(0)
  })

  it('pauses again after an administrator discards a mass deletion, unless the missing rooms have reappeared', async () => {
    const { drift, vendor, ledger, holdAlerts, hold } = await setUpDriftScan(createRoomIds(20))
    vendor.respond = rejectedWith(100004)
    drift.start()
    await eventually(() => holdAlerts.length === 1)
    await hold.decide('discard', { kind: 'apiKey', id: 'admin' })
    await eventually(() => holdAlerts.length === 2)
    vendor.respond = ownedBy('ben')
    await hold.decide('discard', { kind: 'apiKey', id: 'admin' })
    await eventually(async () =>
      (await Promise.all(createRoomIds(20).map((id) => ledger.load(id)))).every(({ life }) => life?.owner === 'ben'),
    )
    expect([await countDestroyed(ledger, createRoomIds(20)), holdAlerts.length]).toEqual([0, 2])
  })
})
