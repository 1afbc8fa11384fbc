import { randomUUID } from 'node:crypto'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createTrustedKeyLookup } from '#audit/export/verify'
import { previewRetention } from '#ledger'
import { compareTexts } from '../../../libs/audit/test/export/support/whole-export.js'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { expectNoFileContains } from '../../support/checks/file-search.js'
import { erasureRequester, expectErasuresRecorded, now, openErasureFixture } from '../../support/fixtures/erasure-fixture.js'
import {
  appendDrafts,
  beforeAppendTo,
  createInstance,
  request,
  runRetention,
  type EventDraft,
} from '../../support/fixtures/rewrite-fixture.js'
import { createWorld, eventually } from '../../support/service/world.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'

it('empties a rejected command for a room that never existed, and keeps its key used', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() - 3 * 86_400_000, shouldAdvanceTime: true })
  onTestFinished(() => void vi.useRealTimers())
  const world = await createWorld({}, { now: () => Date.now() })
  onTestFinished(() => world.close())
  const { download } = createAuditSteps(world)
  const listOperations = async () => (await world.api('get', '/v1/operations?roomId=never').expect(200)).body.items
  const transfer = () =>
    world.api('put', '/v1/rooms/never/owner').set('Idempotency-Key', 'first').send({ newOwner: 'xyzzy', reason: 'Asked by xyzzy' })
  await transfer().expect(404)
  const [{ operationId, status }] = await listOperations()
  expect(status).toBe('rejected')
  const earlier = await download('/v1/audit/export')

  await world.restart({ RETENTION_DAYS: '1' }, () => vi.useRealTimers())

  await expect.poll(listOperations).toEqual([])
  await eventually(async () => (await world.store.events('retentionBatches')).length > 0)
  await world.api('get', `/v1/operations/${operationId}`).expect(404)
  expect((await transfer().expect(409)).body.type).toBe('/problems/operation-removed')
  await expectNoFileContains(world.directory, 'xyzzy')
  const { trust } = createTrustedKeyLookup((await download('/v1/audit/public-key')).text)
  const verdict = await compareTexts(earlier.text, (await download('/v1/audit/export')).text, trust)
  expect(verdict).toMatchObject({ ok: true, findings: [], comparison: { emptied: 2 } })

  const room = { roomId: 'never', owner: 'ann', seatTemplate: 'VideoDynamicGrid9Seats' }
  await world.api('post', '/v1/rooms').set('Prefer', 'wait=30').send(room).expect(200)
  expect((await world.api('get', '/v1/rooms/never').expect(200)).body).toMatchObject({ life: 1, owner: 'ann' })
  expect(await downloadAndVerifyExport(world, '?roomId=never')).toMatchObject({ ok: true, findings: [] })
})

describe('a room ID without a broadcast', () => {
  const old = { recordedAt: '2020-01-02T00:00:00.000Z' }
  const getRecent = () => ({ recordedAt: now(), occurredAt: now() })

  const setUp = async () => {
    const fixture = await openErasureFixture()
    const roomId = `hall${fixture.uniqueSuffix}`
    let second = 0
    const draftCreate = (requestTimes = old, outcomeTimes = requestTimes): EventDraft[] => {
      const operationId = randomUUID()
      const data = { roomId, operationId, parameters: { owner: fixture.account }, requestedBy: erasureRequester }
      return [
        ['RoomCreationRequested', data, second++, requestTimes],
        ['RequestRejected', { operationId, vendor: { errorCode: 100002 } }, second++, outcomeTimes],
      ]
    }
    const append = (drafts: readonly EventDraft[]) => appendDrafts(fixture.store, `room-${roomId}`, drafts)
    const appendSeats = (times: object) =>
      appendDrafts(fixture.store, `onAir-${roomId}`, [['SeatsChanged', { roomId, seats: [] }, 2, { ...times }]])
    const readRoom = async () => (await fixture.events()).filter(({ stream }) => stream.endsWith(roomId))
    const check: EventDraft = ['RoomObserved', { roomId, exists: false }, 3, { ...old, source: 'reconciliation', timeSource: 'observed' }]
    return { fixture, roomId, draftCreate, append, appendSeats, readRoom, check, ...createInstance(fixture, fixture.store) }
  }
  type Room = Awaited<ReturnType<typeof setUp>>

  it.each<[string, number, (room: Room) => Promise<unknown>]>([
    ['a rejected create', 2, ({ append, draftCreate }) => append(draftCreate())],
    ['a check that found no room', 1, ({ append, check }) => append([check])],
    ['old seat events', 3, ({ append, draftCreate, appendSeats }) => append(draftCreate()).then(() => appendSeats(old))],
    ['many rejected creates', 1_200, ({ append, draftCreate }) => append(Array.from({ length: 600 }, () => draftCreate()).flat())],
  ])('expires with %s', async (_, eventCount, record) => {
    const room = await setUp()
    await record(room)

    await runRetention(room.fixture, [])

    expect(await room.readRoom()).toEqual([])
    expectErasuresRecorded(await room.fixture.events(), eventCount)
  })

  it('expires with a command that was rejected after its last broadcast had expired', async () => {
    const { fixture, roomId, append, draftCreate, readRoom } = await setUp()
    await fixture.recordLife(roomId, 'ann')
    await runRetention(fixture, [roomId])
    await append(draftCreate())

    await runRetention(fixture, [])

    expect(await readRoom()).toEqual([])
  })

  it('is counted by the preview', async () => {
    const { fixture, append, draftCreate } = await setUp()
    const preview = () => previewRetention(fixture.store, '2021-01-01T00:00:00.000Z', new AbortController().signal)
    const { count, events } = (await preview()).unusedRoomIds
    await append(draftCreate())

    expect((await preview()).unusedRoomIds).toEqual({ count: count + 1, events: events + 2 })
  })

  it.each<[string, (room: Room) => Promise<unknown>]>([
    ['a recent request', ({ append, draftCreate }) => append(draftCreate(getRecent()))],
    ['a recent rejection of an old request', ({ append, draftCreate }) => append(draftCreate(old, getRecent()))],
    ['an open operation', ({ append, draftCreate }) => append(draftCreate().slice(0, 1))],
    ['a recent seat event', ({ appendSeats }) => appendSeats(getRecent())],
    ['a recent erasure notice', ({ erasures, fixture }) => erasures.erase({ ...request, account: fixture.account })],
    ['a later create', ({ fixture, roomId }) => fixture.recordFact(roomId, 'RoomCreated', { owner: 'ann', info: {} })],
    ['a hold on the room', ({ holds, roomId }) => holds.place({ roomId }, request)],
    ['a hold on the account', ({ holds, fixture }) => holds.place({ account: fixture.account }, request)],
    ["a hold on the account's broadcasts", ({ holds, fixture }) => holds.place({ account: fixture.account, scope: 'broadcasts' }, request)],
  ])('stays with %s', async (_, record) => {
    const room = await setUp()
    await room.append(room.draftCreate())
    await record(room)
    const before = await room.readRoom()

    await runRetention(room.fixture, [])

    expect(await room.readRoom()).toEqual(before)
  })

  it.each<[string, (room: Room) => Promise<unknown>]>([
    ['is created', ({ fixture, roomId }) => fixture.recordFact(roomId, 'RoomCreated', { owner: 'ann', info: {} })],
    ['is held', ({ holds, fixture }) => holds.place({ account: fixture.account, scope: 'broadcasts' }, request)],
  ])('stays if it %s after retention has planned to empty it', async (_, interrupt) => {
    const room = await setUp()
    await room.append(room.draftCreate())
    const before = await room.readRoom()
    const interruptOnce = vi.fn<() => Promise<unknown>>(() => interrupt(room))

    await runRetention({ ...room.fixture, store: beforeAppendTo(room.fixture.store, 'erasing', interruptOnce) }, [])

    expect(interruptOnce).toHaveBeenCalled()
    expect((await room.readRoom()).slice(0, 2)).toEqual(before)
  })

  it('stays with RETENTION_SCOPE=rooms, even if an earlier run has emptied its seat events', async () => {
    const { fixture, append, appendSeats, draftCreate, readRoom } = await setUp()
    await append([...draftCreate(), ['LivesEmptied', { erasureId: randomUUID() }, 5, old]])
    await appendSeats(old)
    const before = await readRoom()

    await runRetention(fixture, [], { scope: 'rooms' })

    expect(await readRoom()).toEqual(before)
  })
})
