import { describe, expect, it } from 'vitest'
import { toMerkleLeaf } from '#audit'
import { filterForeignEvents, type EventStore, type RecordedEvent } from '#store'
import {
  expectErasuresRecorded,
  forEachWrite,
  openErasureFixture,
  pollOptions,
  serializeEvents,
} from '../../../../test/support/fixtures/erasure-fixture.js'
import { withWriteFault } from '../../../../test/support/faults/faulty-store.js'
import { createTestLogger, type LogEntry } from '../../../../test/support/service/test-logger.js'
import { eventsPerPage } from '../../src/stored-events/stream-pages.js'
import { findEventDefect } from '../../src/open/find-defect.js'
import {
  appendDrafts,
  createInstance,
  recordLongLife,
  request,
  type EventDraft,
} from '../../../../test/support/fixtures/rewrite-fixture.js'

const toLeaves = (events: readonly RecordedEvent[]): string[] => events.map((event) => toMerkleLeaf(event).leaf)
const listUpdatesInOrder = (events: readonly RecordedEvent[]): unknown[] => {
  const toKey = ({ id, metadata }: RecordedEvent): string => `${String(metadata['occurredAt'])} ${id}`
  const updates = events.filter(({ type }) => type === 'RoomUpdated')
  return updates.toSorted((a, b) => (toKey(a) < toKey(b) ? -1 : 1)).map(({ data }) => data['info'])
}

describe('a room that takes several pages', () => {
  it('is renamed completely after a crash at any write, and keeps its leaves, its order, and the names of a shared broadcast', async () => {
    await forEachWrite('after', async (fixture, fault) => {
      const { store, account } = fixture
      await recordLongLife(fixture, `live_${account}`, 520)
      const before = await fixture.events()
      const { faultyStore, hasFailed } = withWriteFault(store, { ...fault, isPersistent: true })
      await createInstance(fixture, faultyStore)
        .erasures.erase({ ...request, account, mentions: 'keep' })
        .catch(() => undefined)
      await createInstance(fixture, store).erasures.resume()

      const moved = await Array.fromAsync(store.readStream('room-live_erased:1', { limit: 520 }))
      expect(toLeaves(moved)).toEqual(toLeaves(before))
      expect(listUpdatesInOrder(moved)).toEqual(listUpdatesInOrder(before))
      const events = await fixture.events()
      expect(serializeEvents(events)).not.toContain(account)
      expectErasuresRecorded(events, 520)
      return hasFailed()
    })
  })

  it.each([{ isInUse: false }, { isInUse: true }])(
    'expires completely after a crash between pages (in use: $isInUse)',
    async ({ isInUse }) => {
      const fixture = await openErasureFixture()
      const { store, account } = fixture
      await recordLongLife(fixture, 'show', 1_100)
      await appendDrafts(store, 'room-show', isInUse ? [['RoomCreated', { roomId: 'show', owner: 'ben', info: {} }, 200]] : [])
      const { faultyStore, hasFailed } = withWriteFault(store, { write: 3, when: 'after', isPersistent: true })
      const { retention } = createInstance(fixture, faultyStore, ['show'])
      retention.start()
      await expect.poll(hasFailed, pollOptions).toBe(true)
      await retention.stop()
      expect((await fixture.events()).filter(({ type }) => type === 'Emptied')).toHaveLength(2 * eventsPerPage)

      await createInstance(fixture, store, [], { days: 0 }).runner.resume()
      const events = await fixture.events()
      expect(serializeEvents(events)).not.toMatch(new RegExp(`${account}|encrypted`))
      expectErasuresRecorded(events, 1_100)
    },
  )

  it('starts again without a gap if it is created between two attempts to expire it', async () => {
    const fixture = await openErasureFixture()
    await recordLongLife(fixture, 'show', 1_100)
    const { faultyStore, hasFailed } = withWriteFault(fixture.store, { write: 3, when: 'before' })
    const { retention, runner } = createInstance(fixture, faultyStore, ['show'])
    retention.start()
    await expect.poll(hasFailed, pollOptions).toBe(true)
    await retention.stop()
    await Promise.all([
      appendDrafts(fixture.store, 'room-show', [['RoomCreated', { roomId: 'show', owner: 'ben', info: {} }, 200]]),
      runner.resume(),
    ])
    expect(await Array.fromAsync(fixture.store.readStream('room-show'))).toMatchObject([{ revision: 0 }])
  })

  it('starts again under its old name if it is created during the rename', async () => {
    const fixture = await openErasureFixture()
    const { store, account } = fixture
    await recordLongLife(fixture, `live_${account}`, 520)
    let created: Promise<string> | undefined
    const rewrite: EventStore['rewrite'] = (replacements) => {
      created ??= fixture.recordFact(`live_${account}`, 'RoomCreated', { owner: 'carla', info: {} })
      return store.rewrite(replacements)
    }
    expect(await createInstance(fixture, { ...store, rewrite }).erasures.erase({ ...request, account })).toMatchObject({ events: 520 })
    await created
    expect(await Array.fromAsync(store.readStream(`room-live_${account}`))).toMatchObject([{ revision: 0, data: { owner: 'carla' } }])
  })
})

it('does not empty a room that is created again just before the write', async () => {
  const fixture = await openErasureFixture()
  const { store } = fixture
  await fixture.recordLife('show', 'anna')
  const rewrite: EventStore['rewrite'] = async (replacements) => {
    await fixture.recordFact('show', 'RoomCreated', { owner: 'anna', info: {} })
    return store.rewrite(replacements)
  }
  createInstance(fixture, { ...store, rewrite }, ['show'], { scope: 'rooms' }).retention.start()
  await expect.poll(() => fixture.derivedFileCalls.isCompacted, pollOptions).toBe(true)
  expect(await Array.fromAsync(store.readStream('room-show'))).toHaveLength(3)
})

it('searches the log once to erase a viewer, and then reads only their own gifts', async () => {
  const fixture = await openErasureFixture()
  const { store, account } = fixture
  const toGift = (sender: string): EventDraft => [
    'CallbackKept',
    { command: 'Gift' },
    0,
    { callback: { body: `{"From_Account":"${sender}"}` } },
  ]
  await appendDrafts(
    store,
    'callbackKept-Gift',
    Array.from({ length: 3_000 }, (_, index) => toGift(index % 1_000 === 7 ? account : 'ben')),
  )
  let eventsRead = 0
  const countingStore = filterForeignEvents(store, () => void (eventsRead += 1))

  expect(await createInstance(fixture, countingStore).erasures.erase({ ...request, account })).toMatchObject({ events: 3 })
  expect(eventsRead).toBeLessThan(3_000 + 3 * eventsPerPage)
})

it('never writes to a stream that has only the events of another application, and logs what retention emptied', async () => {
  const fixture = await openErasureFixture()
  const { account } = fixture
  const store = filterForeignEvents(fixture.store, findEventDefect)
  const foreignStreams = ['room-102', `room-${account}`, 'onAir-show', 'callbackKept-Hotel']
  for (const stream of foreignStreams) {
    await appendDrafts(store, stream, [['CallbackKept', { guest: account }, 0]])
  }
  const before = await fixture.events()
  await appendDrafts(store, 'onAir-102', [['SeatsChanged', { roomId: '102', seats: [{ index: 0, account }] }, 0]])
  await recordLongLife(fixture, 'show', 3)
  const entries: LogEntry[] = []
  const { erasures, retention } = createInstance(fixture, store, ['show'], { logger: createTestLogger((entry) => entries.push(entry)) })

  expect(await erasures.erase({ ...request, account })).toMatchObject({ events: 3 })
  retention.start()
  await expect.poll(() => entries, pollOptions).toMatchObject([{ rooms: 1, events: 4, before: expect.any(String) }])
  expect((await fixture.events()).filter(({ stream }) => foreignStreams.includes(stream))).toEqual(before)
})

it('infers the cutoff of a batch that an earlier release ran', async () => {
  const fixture = await openErasureFixture()
  await appendDrafts(fixture.store, 'erasing', [['RoomsEmptied', { erasureId: 'e1' }, 0, { recordedAt: '2026-03-31T00:00:00.000Z' }]])
  for (const [days, cutoff] of [
    [30, '2026-03-01'],
    [0, '2026-03-30'],
  ] as const) {
    const { retention } = createInstance(fixture, fixture.store, [], { days })
    await retention.refresh()
    expect(retention.expiredBefore()).toBe(`${cutoff}T00:00:00.000Z`)
  }
})
