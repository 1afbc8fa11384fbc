import { randomUUID } from 'node:crypto'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createRetentionService, RewriteRunner } from '#ledger'
import { createNonRoomEvent, type EventStore } from '#store'
import {
  erasureRequester,
  expectErasuresRecorded,
  forEachWrite,
  now,
  openErasureFixture,
  quickRetries,
  pollOptions,
  serializeEvents,
  type ErasureFixture,
} from '../../support/fixtures/erasure-fixture.js'
import { withWriteFault } from '../../support/faults/faulty-store.js'
import { expectNoFileContains } from '../../support/checks/file-search.js'
import { createInstance } from '../../support/fixtures/rewrite-fixture.js'
import { withRawView } from '../../support/fixtures/raw-view.js'

describe('the retention job', () => {
  /** @param roomIds the destroyed rooms that the index lists, oldest first */
  const startRetention = (store: EventStore, { dependencies }: ErasureFixture, roomIds: readonly string[], scope?: 'all') => {
    const listRooms = ({ limit, cursor }: { readonly limit: number; readonly cursor?: string | undefined }) => {
      const from = Number(cursor ?? 0)
      const items = roomIds.slice(from, from + limit).map((roomId) => ({ roomId, updatedAt: '2020-01-01T00:00:00.000Z' }))
      return { items, nextCursor: from + limit < roomIds.length ? String(from + limit) : null }
    }
    const roomIndex = { waitFor: async () => true, listRooms } as never
    const runner = new RewriteRunner({ ...dependencies, store, retryPolicy: quickRetries })
    const retention = createRetentionService({ ...dependencies, store, roomIndex, days: 30, scope }, runner)
    retention.start()
    onTestFinished(retention.stop)
    return retention
  }

  it.each(['before', 'after'] as const)(
    'purges every expired room, logs the purge, and compacts the store when a write fails %s it takes effect',
    async (when) => {
      const writes = await forEachWrite(when, async (fixture, fault) => {
        const { account, directory, derivedFileCalls } = fixture
        const roomIds = [`a_${account}`, `b_${account}`]
        for (const roomId of roomIds) {
          await fixture.recordLife(roomId, account)
        }
        const { faultyStore, hasFailed } = withWriteFault(fixture.store, fault)
        const retention = startRetention(faultyStore, fixture, roomIds)
        await expect.poll(() => [retention.status()?.rooms, derivedFileCalls.isCompacted], pollOptions).toEqual([2, true])
        await expectNoFileContains(directory, account)
        await retention.stop()

        const events = await fixture.events()
        expect(serializeEvents(events)).not.toContain(account)
        expectErasuresRecorded(events, 4)
        expect(derivedFileCalls.isRebuilt || derivedFileCalls.streams.size === 2).toBe(true)
        return hasFailed()
      })
      expect(writes).toBeGreaterThanOrEqual(3)
    },
  )

  /** Records an expired life and an active life in one room, and an expired callback. */
  const fillRoomInUse = async ({ store, account, uniqueSuffix, recordLife, recordFact }: ErasureFixture): Promise<void> => {
    await recordLife(`host${uniqueSuffix}`, account)
    await recordFact(`host${uniqueSuffix}`, 'RoomCreated', { owner: 'ben', info: {} })
    await store.append(`callbackKept-${uniqueSuffix}`, [createNonRoomEvent('CallbackKept', { account }, '2020-01-01T00:00:00.000Z')], 'any')
  }

  it.each(['before', 'after'] as const)(
    'purges expired broadcasts and callbacks, and records the purge, when a write fails %s it takes effect',
    async (when) => {
      const writes = await forEachWrite(when, async (fixture, fault) => {
        await fillRoomInUse(fixture)
        const { faultyStore, hasFailed } = withWriteFault(fixture.store, fault)
        const retention = startRetention(faultyStore, fixture, [], 'all')
        await expect.poll(() => fixture.derivedFileCalls.isCompacted, pollOptions).toBe(true)
        await expectNoFileContains(fixture.directory, fixture.account)
        await retention.stop()

        const events = await fixture.events()
        expect(serializeEvents(events)).not.toContain(fixture.account)
        expectErasuresRecorded(events, 3)
        return hasFailed()
      })
      expect(writes).toBeGreaterThanOrEqual(8)
    },
  )

  it('records the purge of expired broadcasts at the next startup if a crash interrupted the batch', async () => {
    const fixture = await openErasureFixture()
    const { store } = fixture
    await fillRoomInUse(fixture)
    const { faultyStore, hasFailed } = withWriteFault(store, { write: 3, when: 'before', isPersistent: true })
    const crashed = startRetention(faultyStore, fixture, [], 'all')
    await expect.poll(hasFailed, pollOptions).toBe(true)
    await crashed.stop()

    await createInstance(fixture, store).runner.resume()
    expectErasuresRecorded(await fixture.events(), 2)
    expect(fixture.derivedFileCalls.isRebuilt).toBe(true)
  })

  it.each([
    { release: 'this release', isMarked: true },
    { release: 'a release that did not mark batches as finished', isMarked: false },
  ])('does not search the log at every startup after $release has purged a room', async ({ isMarked }) => {
    const fixture = await openErasureFixture()
    const { account, store } = fixture
    await fixture.recordLife(account, account)
    const appendUnlessMarker: EventStore['append'] = (stream, events, expected) =>
      store.append(stream, stream === 'retentionBatches' ? [] : events, expected)
    const retention = startRetention(isMarked ? store : { ...store, append: appendUnlessMarker }, fixture, [account])
    await expect.poll(() => fixture.derivedFileCalls.isCompacted, pollOptions).toBe(true)
    await retention.stop()
    const readAll = vi.fn<EventStore['readAll']>(store.readAll)
    const startUp = () => createInstance(fixture, withRawView({ ...store, readAll })).runner.resume()

    await startUp()
    expect(readAll).toHaveBeenCalledTimes(isMarked ? 0 : 1)
    readAll.mockClear()
    await startUp()
    expect(readAll).not.toHaveBeenCalled()
    expect(fixture.derivedFileCalls.isRebuilt).toBe(false)
  })

  it('purges the on-air events of expired rooms and broadcasts, and keeps those of the current broadcast', async () => {
    const fixture = await openErasureFixture()
    const { store, account, uniqueSuffix, recordLife } = fixture
    const takeSeat = async (roomId: string, seatAccount: string, occurredAt: string): Promise<void> => {
      const event = createNonRoomEvent('SeatsChanged', { roomId, seats: [{ index: 0, account: seatAccount }] }, now())
      await store.append(`onAir-${roomId}`, [{ ...event, metadata: { ...event.metadata, occurredAt } }], 'any')
    }
    await fillRoomInUse(fixture)
    await recordLife(`gone_${account}`, account)
    await takeSeat(`gone_${account}`, account, '2020-01-01T00:00:04.500Z')
    await takeSeat(`host${uniqueSuffix}`, account, '2020-01-01T00:00:01.500Z')
    await takeSeat(`host${uniqueSuffix}`, 'ben', '2020-01-01T00:00:03.500Z')

    const retention = startRetention(store, fixture, [`gone_${account}`], 'all')
    await expect.poll(() => fixture.derivedFileCalls.isCompacted, pollOptions).toBe(true)

    const events = await fixture.events()
    expect(serializeEvents(events)).not.toContain(account)
    expectErasuresRecorded(events, 7)
    expect(events.filter(({ type }) => type === 'SeatsChanged')).toMatchObject([{ data: { seats: [{ account: 'ben' }] } }])
    expect(retention.status()?.rooms).toBe(1)
  })

  it('skips rooms that cannot be purged and continues, even if they fill a whole batch', async () => {
    const fixture = await openErasureFixture()
    const { uniqueSuffix, recordLife, recordFact } = fixture
    const [stuck, first, second] = [`stuck${uniqueSuffix}`, `first${uniqueSuffix}`, `second${uniqueSuffix}`]
    for (const roomId of [stuck, first, second]) {
      await recordLife(roomId, 'ben')
    }
    await recordFact(stuck, 'RoomUpdateRequested', { operationId: randomUUID(), parameters: {}, requestedBy: erasureRequester })
    const retention = startRetention(fixture.store, fixture, [first, ...Array.from({ length: 450 }, () => stuck), second])
    await expect.poll(() => retention.status()?.rooms, pollOptions).toBe(2)
    expect(await Array.fromAsync(fixture.store.readStream(`room-${stuck}`))).toHaveLength(3)
  })

  it('finishes an interrupted batch at the next startup, even if an account erasure started in the meantime', async () => {
    const fixture = await openErasureFixture()
    const { account, store } = fixture
    await fixture.recordLife(account, account)
    const { faultyStore, hasFailed } = withWriteFault(store, { write: 3, when: 'before', isPersistent: true })
    const crashed = startRetention(faultyStore, fixture, [account])
    await expect.poll(hasFailed, pollOptions).toBe(true)
    await crashed.stop()
    await fixture.append('erasing', 'ErasureBegun', { erasureId: randomUUID() })

    await createInstance(fixture, store).runner.resume()
    expectErasuresRecorded(await fixture.events(), 2)
  })
})
