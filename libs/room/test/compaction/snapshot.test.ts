import { describe, expect, it } from 'vitest'
import {
  buildBroadcasts,
  buildRecentBroadcasts,
  compactRoom,
  decideOnCachedRoom,
  decideVendorEvent,
  estimateRoomBytes,
  evolveCachedRoom,
  findReversedFields,
  findRoomAnomalies,
  foldRoom,
  FullHistoryRequiredError,
  needsFullHistory,
  restoreRemovedFacts,
} from '../../src/index.js'
import { accepted, at, created, destroyed, metadataSet, observed, ownerChanged, recorded, requested, updated } from '../support/fixtures.js'

const scoreEvent = (revision: number, ms = revision * 100) => metadataSet({ score: String(revision) }).at(ms, {}, { revision })
const largeEvent = (revision: number, ms: number) => metadataSet({ value: String(revision).padEnd(16_000, '.') }).at(ms, {}, { revision })
const buildCompactedRoom = (length: number) => compactRoom(foldRoom(Array.from({ length }, (_, revision) => scoreEvent(revision))))

it("applies a slightly late event to a busy room without loading the room's full history", () => {
  const room = buildCompactedRoom(1_200)
  expect(room.facts.length).toBeLessThan(100)
  expect(evolveCachedRoom(room, [scoreEvent(1_200, 115_550)]).life?.metadata).toEqual({ score: '1199' })
})

it('requires the full history to apply a late event to a room with few events', () => {
  expect(() => evolveCachedRoom(buildCompactedRoom(200), [scoreEvent(200, 15_550)])).toThrow(FullHistoryRequiredError)
})

it('counts two bytes for each character of a value that is not Latin-1', () => {
  const estimate = (value: string) => estimateRoomBytes(foldRoom([metadataSet({ value }).at(0, {}, { revision: 0 })]))
  expect(estimate('€'.padEnd(2_000, '.')) - estimate('é'.padEnd(2_000, '.'))).toBe(2_000)
})

it('keeps few updates of large metadata in memory, and counts their bytes', () => {
  const updates = Array.from({ length: 60 }, (_, revision) => largeEvent(revision, revision * 5_000))
  const fullRoom = foldRoom(updates)

  const room = updates.reduce((state, update) => compactRoom(evolveCachedRoom(state, [update])), foldRoom([]))

  expect(room.life).toEqual(fullRoom.life)
  expect(room.facts.length).toBeLessThan(9)
  expect(estimateRoomBytes(room)).toBeLessThan(160_000)
  expect(estimateRoomBytes(fullRoom)).toBeGreaterThan(60 * 16_000)
})

it('applies a slightly late event to a busy room with large metadata without loading its full history', () => {
  const room = compactRoom(foldRoom(Array.from({ length: 1_200 }, (_, revision) => largeEvent(revision, revision * 500))))

  expect(room.facts.length).toBeLessThan(25)
  expect(evolveCachedRoom(room, [largeEvent(1_200, 596_400)]).life).toEqual(room.life)
})

it('keeps a recent change that large metadata follows, so that a read that lags cannot reverse it', () => {
  const room = compactRoom(
    foldRoom([
      created('anna', { roomName: 'a' }).at(0, {}, { revision: 0 }),
      updated({ roomName: 'b' }).at(60_000, {}, { revision: 1 }),
      ...[2, 3, 4, 5, 6, 7].map((revision) => largeEvent(revision, 60_000 + revision * 1_000)),
    ]),
  )
  const read = { roomId: 'r', exists: true, info: { roomName: 'a' }, sentAt: at(68_000), knownRevision: 7, eventId: String }

  expect(findReversedFields(room, read, 10_000)).toEqual(['roomName'])
})

it.each([
  ['old 79', ['roomName']],
  ['never reported', []],
])('finds the same reversed fields in a compacted room for a read of the title "%s"', (roomName, expected) => {
  const room = foldRoom([
    created('anna').at(0, {}, { revision: 0 }),
    ...Array.from({ length: 79 }, (_, index) =>
      updated({ roomName: `old ${index + 1}` }).at(1_000 * (index + 1), {}, { revision: index + 1 }),
    ),
    ...Array.from({ length: 30 }, (_, index) => updated({ notice: `${index}` }).at(100_000 + 1_000 * index, {}, { revision: 80 + index })),
    updated({ roomName: 'new' }).at(200_000, {}, { revision: 110 }),
  ])
  const read = { roomId: 'r', exists: true, info: { roomName }, sentAt: at(201_000), knownRevision: 110, eventId: String }

  expect(compactRoom(room).snapshot).toBeDefined()
  expect([room, compactRoom(room)].map((state) => findReversedFields(state, read, 10_000))).toEqual([expected, expected])
})

it.each([
  ['the last titles remain', (index: number) => ({ roomName: `${index}` })],
  ['only other changes remain', (index: number) => (index < 5 ? { roomName: `${index}` } : { notice: `new ${index}` })],
])('finds a reversed title whose callback compaction has just removed, if %s', (_, toInfo) => {
  const fullRoom = foldRoom([
    created('anna').at(0, {}, { revision: 0 }),
    ...Array.from({ length: 40 }, (__, index) => updated({ notice: `${index}` }).at(1_000 * (index + 1), {}, { revision: index + 1 })),
    ...Array.from({ length: 24 }, (__, index) => updated(toInfo(index)).at(100_000 + 125 * index, {}, { revision: 41 + index })),
  ])
  const room = compactRoom(fullRoom)
  const read = { roomId: 'r', exists: true, info: { roomName: '2' }, sentAt: at(104_000), knownRevision: 64, eventId: String }

  expect(needsFullHistory(room, { read, graceMs: 10_000 })).toBe(true)
  expect(findReversedFields(restoreRemovedFacts(room, fullRoom), read, 10_000)).toEqual(['roomName'])
})

it('compares a read with a room whose metadata changes constantly without loading its full history', () => {
  const read = { sentAt: at(120_000), knownRevision: 1_199 }

  expect(needsFullHistory(buildCompactedRoom(1_200), { read, graceMs: 10_000 })).toBe(false)
})

it('rejects an outdated revision of a changed room without loading its full history', () => {
  expect(needsFullHistory(buildCompactedRoom(200), { revisions: [3] })).toBe(false)
})

describe('the callback after an update of the notice', () => {
  const fullRoom = foldRoom(
    [
      created('anna', { coverUrl: 'old' }).at(0),
      updated({ coverUrl: 'last' }).at(1_000),
      destroyed().at(10_000),
      created('anna', { roomName: 'Show' }).at(100_000),
      ...[101, 102, 103].map((second) => metadataSet({ score: `${second}` }).at(second * 1_000)),
      requested('RoomUpdateRequested', 'edit', { notice: 'New' }, 110_000),
      accepted('edit', 110_100),
    ].map((event, revision) => ({ ...event, revision })),
  )
  const room = compactRoom(fullRoom, { min: 1, max: 2 })
  const decideFor = (info: object) => (state) => ({
    events: decideVendorEvent(state, { ...updated(info).at(113_000).metadata, id: 'new', fact: updated(info), ours: true }),
  })

  it('needs the full history if only an earlier broadcast has reported one of its fields', () => {
    expect(decideFor({ coverUrl: 'new' })(fullRoom).events[0].metadata.operationId).toBeUndefined()
    expect(() => decideOnCachedRoom(room, {}, decideFor({ coverUrl: 'new' }))).toThrow(FullHistoryRequiredError)
  })

  it.each([
    ['Show', 'edit'],
    ['Other', undefined],
  ])('is attributed without the full history if it has the title "%s"', (roomName, operationId) => {
    expect(decideOnCachedRoom(room, {}, decideFor({ roomName })).events[0].metadata.operationId).toBe(operationId)
  })
})

it('keeps the callback that says who ended a broadcast, between a check and a repeated destroy', () => {
  const byAccount = (id: string) => ({ actor: { kind: 'account', id } })
  const fullRoom = foldRoom([
    created('anna').at(0, {}, { revision: 0 }),
    destroyed().at(10_000, { source: 'reconciliation', timeSource: 'observed' }, { revision: 1 }),
    destroyed().at(20_000, byAccount('anna'), { revision: 2 }),
    destroyed().at(3_600_000, { ...byAccount('ben'), timeSource: 'received' }, { revision: 3 }),
    created('carla').at(7_200_000, {}, { revision: 4 }),
  ])

  const room = compactRoom(fullRoom, { min: 1, max: 2 })

  expect(room.snapshot).toBeDefined()
  expect(buildRecentBroadcasts('r', room)[0]!.ending).toEqual({ kind: 'owner', ...byAccount('anna') })
})

it('leaves an ended broadcast unchanged once an OK has proven the next one, because compaction may have removed it', () => {
  const proven = [
    destroyed().at(0),
    ownerChanged('anna', 'ben').at(60_000),
    observed(true).at(61_000, { source: 'reconciliation', timeSource: 'received' }),
  ]
  const buildFirstBroadcast = (events) => buildBroadcasts('r', foldRoom(events.map((event, revision) => ({ ...event, revision }))))[0]

  expect(buildFirstBroadcast([...proven, ownerChanged('ben', 'carla').at(3_600_000)])).toEqual(buildFirstBroadcast(proven))
})

it('requires the full history for the callback of a rejected command whose events compaction has removed', () => {
  const rejection = { operationId: 'edit', vendor: { errorCode: 0 }, cause: 'accepted-but-not-done' }
  const events = [
    created('anna').at(0),
    requested('OwnerChangeRequested', 'still-open', { newOwner: 'ben' }, 500),
    requested('RoomUpdateRequested', 'edit', { roomName: 'New' }, 1_000),
    recorded({ type: 'RequestRejected', data: rejection }, { source: 'command', occurredAt: at(20_000), recordedAt: at(20_000) }),
    ...[100, 101, 102].map((second) => updated({ activityStatus: second }).at(second * 1_000)),
    updated({ roomName: 'New' }).at(200_000, { timeSource: 'received', operationId: 'edit' }),
  ].map((event, revision) => ({ ...event, revision }))
  const room = compactRoom(foldRoom(events.slice(0, -1)), { min: 1, max: 2 })

  expect(room.operations.map(({ status }) => status)).toEqual(['requested', 'rejected'])
  expect(() => evolveCachedRoom(room, events.slice(-1))).toThrow(FullHistoryRequiredError)
})

it("applies the vendor's response without the full history if compaction has removed only the request", () => {
  const events = [
    created('anna').at(0),
    requested('RoomUpdateRequested', 'edit', { roomName: 'New' }, 900),
    updated({ roomName: 'New' }).at(1_100, { operationId: 'edit' }),
    updated({ activityStatus: 1 }).at(1_200),
    accepted('edit', 1_300),
  ].map((event, revision) => ({ ...event, revision }))
  const room = compactRoom(foldRoom(events.slice(0, -1)), { min: 1, max: 2 })

  expect(room.calls).toEqual([])
  expect(evolveCachedRoom(room, events.slice(-1)).operations).toMatchObject([{ status: 'confirmed', vendor: { errorCode: 0 } }])
})

describe('an operation that outlives its facts in a compacted room', () => {
  const rejected = (ms: number, details: object) =>
    recorded(
      { type: 'RequestRejected', data: { operationId: 'transfer', ...details } },
      { source: 'command', occurredAt: at(ms), recordedAt: at(ms) },
    )
  const listAnomalyKinds = (events) => findRoomAnomalies('r', foldRoom(events), { lateMs: Infinity }).map(({ kind }) => kind)
  const start = [
    created('anna').at(0),
    requested('RoomUpdateRequested', 'earlier', { roomName: 'New' }, 500),
    requested('OwnerChangeRequested', 'transfer', { newOwner: 'ben' }, 1_000),
  ]

  it('requires the full history for a rejection that makes its callback an outside action', () => {
    const events = [
      ...start,
      ownerChanged('anna', 'ben').at(1_100, { operationId: 'transfer', actor: { kind: 'apiClient', id: 'administrator' } }),
      ...[2, 3].map((second) => updated({ activityStatus: second }).at(second * 1_000)),
      rejected(3_500, { vendor: { errorCode: 100002 } }),
    ].map((event, revision) => ({ ...event, revision }))
    const room = compactRoom(foldRoom(events.slice(0, -1)), { min: 1, max: 2 })

    expect(listAnomalyKinds(events.slice(0, -1))).not.toContain('outside-action')
    expect(listAnomalyKinds(events)).toContain('outside-action')
    expect(() => evolveCachedRoom(room, events.slice(-1))).toThrow(FullHistoryRequiredError)
  })

  it('requires the full history for a callback that overturns a rejection, and so explains a finding', () => {
    const events = [
      start[0],
      start[2],
      ownerChanged('anna', 'ben').at(30_000, { source: 'reconciliation', timeSource: 'observed' }),
      ...[100, 101, 102].map((second) => updated({ activityStatus: second }).at(second * 1_000)),
      rejected(103_000, { vendor: {}, cause: 'not-as-requested' }),
      ownerChanged('anna', 'ben').at(200_000, { timeSource: 'received', operationId: 'transfer' }),
    ].map((event, revision) => ({ ...event, revision }))
    const room = compactRoom(foldRoom(events.slice(0, -1)), { min: 1, max: 2 })

    expect(listAnomalyKinds(events.slice(0, -1))).toContain('owner-change-unreported')
    expect(listAnomalyKinds(events)).not.toContain('owner-change-unreported')
    expect(() => evolveCachedRoom(room, events.slice(-1))).toThrow(FullHistoryRequiredError)
  })

  it('applies the rejection of a command without a callback without the full history', () => {
    const events = [
      ...start,
      ...[2, 3, 4].map((second) => updated({ activityStatus: second }).at(second * 1_000)),
      rejected(4_500, { vendor: { errorCode: 100002 } }),
    ].map((event, revision) => ({ ...event, revision }))
    const room = compactRoom(foldRoom(events.slice(0, -1)), { min: 1, max: 2 })

    expect(room.snapshot).toBeDefined()
    expect(evolveCachedRoom(room, events.slice(-1)).operations.at(-1).status).toBe('rejected')
  })
})

it('can still update a broadcast whose destroy command is resolved after the room was opened again', () => {
  const check = { source: 'reconciliation', timeSource: 'observed', operationId: 'end', attribution: 'ambiguous' }
  const events = [
    created('anna').at(0),
    requested('RoomDestructionRequested', 'end', {}, 10_000),
    accepted('end', 10_100),
    created('ben').at(12_000),
    ...[13, 14, 15].map((second) => updated({ activityStatus: second }).at(second * 1_000)),
    observed(true, 'ben').at(40_000, check),
  ].map((event, revision) => ({ ...event, revision }))
  const room = compactRoom(foldRoom(events.slice(0, -1)), { min: 1, max: 2 })

  expect(buildRecentBroadcasts('r', evolveCachedRoom(room, events.slice(-1)))).toEqual(buildBroadcasts('r', foldRoom(events)))
})

it.each([0, 3_000])("requires the full history for a destroy's response after its broadcast, with our clock %i ms ahead", (leadMs) => {
  const events = [
    created('anna').at(0),
    requested('RoomUpdateRequested', 'still-open', { roomName: 'New' }, 5_000 + leadMs),
    requested('RoomDestructionRequested', 'end', {}, 10_000 + leadMs),
    destroyed().at(10_050, { operationId: 'end' }),
    created('ben').at(10_500),
    ...[11, 12, 13].map((second) => updated({ activityStatus: second }).at(second * 1_000)),
    accepted('end', 14_500 + leadMs, { totalViewers: 7 }),
  ].map((event, revision) => ({ ...event, revision }))
  const room = compactRoom(foldRoom(events.slice(0, -1)), { min: 1, max: 2 })

  expect(room.snapshot.life.life).toBe(2)
  expect(() => evolveCachedRoom(room, events.slice(-1))).toThrow(FullHistoryRequiredError)
})
