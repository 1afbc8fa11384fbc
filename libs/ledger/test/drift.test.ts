import { randomUUID } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { decideFacts, decideRequest } from '#room'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { eventually } from '../../../test/support/eventually.js'
import type { RoomLedger } from '../src/room-ledger.js'
import { unreachable, countChecksPerRoom, setUpDriftScan, createRoomIds, ownedBy, rejectedWith } from './drift-fixture.js'

describe('the walk for drift', () => {
  it('given rooms on several pages, when it walks, then all have their turn before one has a second, round after round', async () => {
    const { drift, asked } = await setUpDriftScan(createRoomIds(5))
    drift.start()
    await eventually(() => asked.length >= 15)
    expect(asked.slice(0, 15)).toEqual([...createRoomIds(5), ...createRoomIds(5), ...createRoomIds(5)])
    expect(drift.lastRoundMs()).toBeGreaterThan(0)
  })

  it('given a room by chance to begin with, then it goes on behind that one, and comes by the others all the same', async () => {
    const { drift, asked } = await setUpDriftScan(createRoomIds(5), { randomActiveRoom: () => 'room-002' })
    drift.start()
    await eventually(() => asked.length >= 7)
    expect(asked.slice(0, 7)).toEqual([...createRoomIds(5).slice(3), ...createRoomIds(5)])
  })

  it('given rooms that are as known, when it walks on and on, then nothing is written', async () => {
    const { drift, asked, ledger, found } = await setUpDriftScan(createRoomIds(3))
    drift.start()
    await eventually(() => asked.length >= 9)
    for (const roomId of createRoomIds(3)) {
      expect((await ledger.load(roomId)).facts).toHaveLength(1)
    }
    expect(found).toEqual([])
  })

  it('given rooms that are being imported, then the vendor is asked about them when that has ended', async () => {
    let isImporting = true
    const { drift, asked, ledger } = await setUpDriftScan(['imported', 'other'], { isImporting: async () => isImporting })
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
      decideFacts(state, [{ ...incoming, fact, actor: { kind: 'account', id: 'anna' }, callback }]).flat(),
    )
    drift.start()
    await eventually(() => asked.length >= 3)
    expect(new Set(asked)).toEqual(new Set(['other']))
    isImporting = false
    await eventually(() => asked.includes('imported'))
  })

  it('given another owner and a room that is gone, then both are facts of reconciliation with the time in which they happened', async () => {
    const { drift, vendor, ledger, found } = await setUpDriftScan(['given', 'gone', 'same'])
    vendor.says = (roomId) => (roomId === 'gone' ? rejectedWith(100004)() : ownedBy(roomId === 'given' ? 'ben' : 'anna')(roomId))
    drift.start()
    const gone = await eventually(
      () => ledger.load('gone'),
      ({ life }) => life?.status === 'destroyed',
    )
    const observed = { source: 'reconciliation', timeSource: 'observed', occurredAfter: gone.facts[0]!.metadata.occurredAt }
    expect(gone.facts.at(-1)).toMatchObject({ type: 'RoomDestroyed', data: { cause: null }, metadata: observed })
    const moved = await eventually(
      () => ledger.load('given'),
      ({ facts: sorted }) => sorted.length === 3,
    )
    expect(moved.facts).toMatchObject([
      { type: 'RoomObserved' },
      { type: 'OwnerChanged', data: { from: 'anna', to: 'ben' }, metadata: { source: 'reconciliation', timeSource: 'observed' } },
      { type: 'RoomObserved' },
    ])
    expect(found.map(([roomId]) => roomId).toSorted()).toEqual(['given', 'gone'])
  })

  it('given fields that no callback told of, then empty ones are no news, and any other is recorded with all that was seen', async () => {
    const { drift, vendor, asked, ledger } = await setUpDriftScan(['one'])
    vendor.says = (roomId) => ({
      outcome: 'ok',
      vendor: {},
      room: { roomId, owner: 'anna', info: { notice: '', activityStatus: 0, category: [] } },
    })
    drift.start()
    await eventually(() => asked.length >= 3)
    expect((await ledger.load('one')).facts).toHaveLength(1)
    vendor.says = (roomId) => ({
      outcome: 'ok',
      vendor: {},
      room: { roomId, owner: 'anna', info: { notice: 'On air', activityStatus: 0 } },
    })
    const told = await eventually(
      () => ledger.load('one'),
      ({ facts: sorted }) => sorted.length > 1,
    )
    expect(told.facts.at(-1)).toMatchObject({ type: 'RoomObserved', data: { info: { notice: 'On air', activityStatus: 0 } } })
    // From then on it is known, and that it is taken back is news.
    vendor.says = (roomId) => ({ outcome: 'ok', vendor: {}, room: { roomId, owner: 'anna', info: { notice: '', activityStatus: 0 } } })
    await eventually(async () => (await ledger.load('one')).life?.info.notice === '')
  })

  it('given two instances on one store that find the same, then it stands there once', async () => {
    const store = createMemoryStore()
    const one = await setUpDriftScan(createRoomIds(6), {}, store)
    const other = await setUpDriftScan(
      [],
      { activeRooms: ({ after }) => createRoomIds(6).filter((id) => after === undefined || id > after) },
      store,
    )
    for (const { vendor, drift } of [one, other]) {
      vendor.says = async (roomId) => {
        await new Promise((resolve) => setTimeout(resolve, 5))
        return roomId === 'room-003' ? rejectedWith(100004)() : ownedBy('ben')(roomId)
      }
      drift.start()
    }
    await eventually(() => countChecksPerRoom(one.asked).length === 6 && countChecksPerRoom(other.asked).length === 6)
    await eventually(async () => (await one.ledger.load('room-003')).life?.status === 'destroyed')
    await Promise.all([one.drift.stop(), other.drift.stop()])
    for (const roomId of createRoomIds(6)) {
      const { facts: sorted } = await one.ledger.load(roomId)
      expect(sorted.filter(({ type }) => type === 'OwnerChanged' || type === 'RoomDestroyed')).toHaveLength(1)
    }
  })

  it('given a room with an open operation and one that is being looked at, then both are left to others', async () => {
    const { drift, asked, ledger } = await setUpDriftScan(['busy', 'free', 'taken'], { isBeingReconciled: (roomId) => roomId === 'taken' })
    const command = { operationId: 'op', requestId: 'id', kind: 'change-owner', roomId: 'busy', parameters: { newOwner: 'ben' } } as const
    await ledger.record('busy', (state) => {
      const decision = decideRequest(state, { ...command, requestedBy: { kind: 'apiKey', id: 'k' } })
      return decision.ok ? decision.events : []
    })
    drift.start()
    await eventually(() => asked.length >= 5)
    expect(new Set(asked)).toEqual(new Set(['free']))
  })

  it('given rooms that something was just told of, then they are left to their callbacks', async () => {
    let pages = 0
    const rooms = createRoomIds(2)
    const activeRooms = ({ after }: { readonly after?: string | undefined }) => ((pages += 1), after === undefined ? rooms : [])
    const { drift, asked } = await setUpDriftScan(rooms, { quietMs: 60_000, activeRooms })
    drift.start()
    await eventually(() => pages > 6)
    expect(asked).toEqual([])
  })

  it('given a vendor that is away, then it asks ever less often, and is back when the vendor is', async () => {
    const { drift, vendor, asked, ledger } = await setUpDriftScan(createRoomIds(4), {
      rate: 1000,
      pauses: { first: 50, max: 100, round: 0 },
    })
    vendor.says = unreachable
    drift.start()
    const began = performance.now()
    await eventually(() => asked.length >= 5)
    // At full pace the fifth look would come after some milliseconds; pauses are 50, then 100 each.
    expect(performance.now() - began).toBeGreaterThan(300)
    vendor.says = ownedBy('ben')
    await eventually(async () =>
      (await Promise.all(createRoomIds(4).map((roomId) => ledger.load(roomId)))).every(({ life }) => life?.owner === 'ben'),
    )
  })

  it('given one room that the vendor refuses to show, then the others are looked at at the same pace', async () => {
    const { drift, vendor, asked } = await setUpDriftScan(createRoomIds(3), { pauses: { first: 60_000, max: 60_000, round: 0 } })
    vendor.says = (roomId) => (roomId === 'room-001' ? rejectedWith(100006)() : ownedBy('anna')(roomId))
    drift.start()
    await eventually(() => asked.length >= 9)
    expect(countChecksPerRoom(asked.slice(0, 9))).toEqual([3, 3, 3])
  })

  it('given a vendor that is slow, then looks of other rooms do not wait for it, up to a bound', async () => {
    const { drift, vendor, asked } = await setUpDriftScan(createRoomIds(40), { rate: 2000 })
    const answers: (() => void)[] = []
    vendor.says = (roomId) => new Promise((resolve) => void answers.push(() => resolve(ownedBy('anna')(roomId))))
    drift.start()
    await eventually(() => asked.length >= 16)
    await new Promise((resolve) => setTimeout(resolve, 50))
    expect(asked).toHaveLength(16)
    vendor.says = ownedBy('anna')
    for (const answer of answers) {
      answer()
    }
  })

  it('given an index that cannot be read, then it is told, and the walk goes on later', async () => {
    let broken = true
    const { drift, asked, errors } = await setUpDriftScan(['one'], {
      activeRooms: () => {
        if (broken) {
          throw new Error('the index is damaged')
        }
        return ['one']
      },
    })
    drift.start()
    await eventually(() => errors.length > 0)
    broken = false
    await eventually(() => asked.length > 0)
  })

  it('given the rate 0, or that it is stopped, then nobody is asked any more', async () => {
    const off = await setUpDriftScan(createRoomIds(3), { rate: 0 })
    off.drift.start()
    const { drift, asked } = await setUpDriftScan(createRoomIds(3))
    drift.start()
    await eventually(() => asked.length > 2)
    await drift.stop()
    const before = asked.length
    await new Promise((resolve) => setTimeout(resolve, 50))
    expect([asked.length, off.asked]).toEqual([before, []])
  })

  const goneAmong = async (ledger: RoomLedger, roomIds: readonly string[]): Promise<number> => {
    const rooms = await Promise.all(roomIds.map((roomId) => ledger.load(roomId)))
    return rooms.filter(({ life }) => life?.status === 'destroyed').length
  }

  it('given a vendor that shows no room any more, then nothing is recorded, nobody is asked any more, and it is reported once', async () => {
    const { drift, vendor, asked, ledger, held, hold } = await setUpDriftScan(createRoomIds(40))
    drift.start()
    await eventually(() => asked.length >= 80)
    vendor.says = rejectedWith(100004)
    await eventually(() => held.length > 0)
    const before = asked.length
    await new Promise((resolve) => setTimeout(resolve, 100))
    expect([asked.length, held, await goneAmong(ledger, createRoomIds(40))]).toEqual([before, [40], 0])
    expect(await hold.read()).toMatchObject({ state: 'held', hold: { missing: 40, looked: 40 }, decision: null })
    expect((await hold.read()).hold!.roomIds.toSorted()).toEqual(createRoomIds(40))
  })

  it.each([10, 11])('given %i rooms that are all missing, then ten are recorded as gone, and eleven are held', async (count) => {
    const { drift, vendor, ledger, hold } = await setUpDriftScan(createRoomIds(count), { randomActiveRoom: () => 'room-005' })
    vendor.says = rejectedWith(100004)
    drift.start()
    const state = await eventually(
      async () => (await hold.read()).state === 'held' || (await goneAmong(ledger, createRoomIds(count))) === 10,
    )
    expect(state).toBe(true)
    expect([(await hold.read()).state, await goneAmong(ledger, createRoomIds(count))]).toEqual(count === 10 ? ['running', 10] : ['held', 0])
  })

  it('given many rooms of which less than a tenth are missing, one behind the other, then they are recorded without a question', async () => {
    const { drift, vendor, ledger, hold } = await setUpDriftScan(createRoomIds(150), { rate: 1000 })
    const gone = createRoomIds(150).slice(20, 33)
    let looks = 0
    vendor.says = (roomId) => ((looks += 1) > 150 && gone.includes(roomId) ? rejectedWith(100004)() : ownedBy('anna')(roomId))
    drift.start()
    await eventually(async () => (await goneAmong(ledger, gone)) === gone.length)
    expect((await hold.read()).state).toBe('running')
  })

  it('given that 252 rooms are accepted, when the others vanish too, then those 252 are recorded, and the others are asked about', async () => {
    const [gone, others] = [createRoomIds(300).slice(0, 252), createRoomIds(300).slice(252)]
    const { drift, vendor, ledger, hold } = await setUpDriftScan(createRoomIds(300), { rate: 2000 })
    vendor.says = (roomId) => (gone.includes(roomId) ? rejectedWith(100004)() : ownedBy('anna')(roomId))
    drift.start()
    const first = await eventually(hold.read, ({ state }) => state === 'held')
    expect([first.hold!.missing, first.hold!.roomIds.toSorted()]).toEqual([252, gone])
    vendor.says = rejectedWith(100004)
    await hold.decide('accept', { kind: 'apiKey', id: 'admin' }, first.hold!.since)
    const second = await eventually(hold.read, ({ state }) => state === 'held')
    expect(second.hold!.roomIds.toSorted()).toEqual(others)
    expect([await goneAmong(ledger, gone), await goneAmong(ledger, others)]).toEqual([252, 0])
    expect(await hold.decide('accept', { kind: 'apiKey', id: 'admin' }, first.hold!.since)).toBe(false)
  })

  it('given rooms that are accepted, when the vendor does not answer at first, then all are recorded, and nobody is asked again', async () => {
    const { drift, vendor, ledger, hold, held } = await setUpDriftScan(createRoomIds(11))
    vendor.says = rejectedWith(100004)
    drift.start()
    const first = await eventually(hold.read, ({ state }) => state === 'held')
    let looks = 0
    vendor.says = () => ((looks += 1) <= 11 ? unreachable() : rejectedWith(100004)())
    await hold.decide('accept', { kind: 'apiKey', id: 'admin' }, first.hold!.since)
    await eventually(async () => held.length > 1 || (await goneAmong(ledger, createRoomIds(11))) === 11)
    expect(held).toEqual([11])
  })

  it('given rooms that are held, when they are accepted, then those that are missing by then are recorded', async () => {
    const store = createMemoryStore()
    const one = await setUpDriftScan(createRoomIds(40), {}, store)
    one.vendor.says = rejectedWith(100004)
    one.drift.start()
    await eventually(() => one.held.length > 0)
    await one.drift.stop()
    expect(await one.hold.decide('accept', { kind: 'apiKey', id: 'admin' })).toBe(true)

    // Another instance, or the same after a restart.
    const other = await setUpDriftScan(
      [],
      { activeRooms: ({ after }) => createRoomIds(40).filter((id) => after === undefined || id > after) },
      store,
    )
    const there = createRoomIds(40).slice(0, 3)
    other.vendor.says = (roomId) => (there.includes(roomId) ? ownedBy('anna')(roomId) : rejectedWith(100004)())
    other.drift.start()
    await eventually(async () => (await goneAmong(other.ledger, createRoomIds(40))) === 37)
    await eventually(async () => (await other.hold.read()).state === 'running')
    expect(await goneAmong(other.ledger, there)).toBe(0)
  })

  it('given rooms that are held, when that is discarded, then it is held again while they are missing, and goes on when they are back', async () => {
    const { drift, vendor, ledger, held, hold } = await setUpDriftScan(createRoomIds(20))
    vendor.says = rejectedWith(100004)
    drift.start()
    await eventually(() => held.length === 1)
    await hold.decide('discard', { kind: 'apiKey', id: 'admin' })
    await eventually(() => held.length === 2)
    vendor.says = ownedBy('ben')
    await hold.decide('discard', { kind: 'apiKey', id: 'admin' })
    await eventually(async () =>
      (await Promise.all(createRoomIds(20).map((id) => ledger.load(id)))).every(({ life }) => life?.owner === 'ben'),
    )
    expect([await goneAmong(ledger, createRoomIds(20)), held.length]).toEqual([0, 2])
  })
})
