import { copyFileSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { EventStore, EventToAppend } from '#store'
import {
  findRoomAnomalies,
  buildBroadcasts,
  computeRoomFlags,
  foldRoom,
  isOperationOpen,
  needsReconciliation,
  getOpenOperations,
  readOwnerTrail,
  reviewEventType,
  getLifeStatistics,
  toRoomEvent,
  toOwnerTrailEntry,
  findUnreportedChanges,
  defaultLateCallbackMs,
  type Anomaly,
  type Operation,
  type RoomState,
  toBroadcastView,
} from '#room'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { openRoomIndex, type RoomIndex } from '../../src/index.js'
import { waitUntilCaughtUp, readAllPages, createTempDirectory, getPageItems } from '../support/open.js'
import * as fixtures from '../support/room-events.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'
import { collectMessages } from '../../../../test/support/service/test-logger.js'

const rooms = ['r1', 'r2', 'r3']
const accounts = ['anna', 'berta', 'carla']
const operationIds = ['op-1', 'op-2', 'op-3']

const roomId = fc.constantFrom(...rooms)
const account = fc.constantFrom(...accounts)
const maybeAccount = fc.option(account, { nil: undefined })
const info = fc.record({ roomName: fc.constantFrom('a', 'b'), category: fc.subarray([1, 2]) }, { requiredKeys: [] })
const operation = fc.constantFrom(...operationIds)

type RoomEventInput =
  | ReturnType<typeof fixtures.created>
  | ReturnType<typeof fixtures.accepted>
  | ReturnType<typeof fixtures.updateRequested>
const input = fc.oneof<fc.Arbitrary<[string, RoomEventInput]>[]>(
  fc.tuple(roomId, maybeAccount, info).map(([id, owner, fields]) => [id, fixtures.created(id, owner, fields)]),
  fc.tuple(roomId, info).map(([id, fields]) => [id, fixtures.updated(id, fields)]),
  fc.tuple(roomId, maybeAccount, account).map(([id, from, to]) => [id, fixtures.ownerChanged(id, from, to)]),
  fc.tuple(roomId, fc.constantFrom('Destroy', null)).map(([id, cause]) => [id, fixtures.destroyed(id, cause)]),
  fc.tuple(roomId, account).map(([id, owner]) => [id, fixtures.observed(id, owner)]),
  roomId.map((id) => [id, { type: 'RoomObserved', data: { roomId: id, exists: false } }]),
  roomId.map((id) => [id, { type: 'RoomMetadataSet', data: { roomId: id, entries: { k: 'v' } } }]),
  // Each operation ID belongs to exactly one room.
  operation.map((id) => [
    getOperationRoom(id),
    fixtures.updateRequested(getOperationRoom(id), `${getOperationRoom(id)}-${id}`, { roomName: 'a' }),
  ]),
  operation.map((id) => [getOperationRoom(id), fixtures.accepted(`${getOperationRoom(id)}-${id}`)]),
  operation.map((id) => [getOperationRoom(id), fixtures.rejected(`${getOperationRoom(id)}-${id}`)]),
)
const getOperationRoom = (operationId: string): string => rooms[operationIds.indexOf(operationId)]!

const step = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('append' as const),
      input,
      second: fc.nat(12),
      loose: fc.boolean(),
      mine: fc.boolean(),
      found: fc.boolean(),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('review' as const), of: fc.nat(40) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom('wait', 'restart', 'crash', 'rebuild') }) },
)

interface AppendStep {
  readonly input: [string, RoomEventInput]
  readonly second: number
  readonly loose: boolean
  readonly found: boolean
}
const buildEvent = ({ input: [, event], second, loose, found }: AppendStep, n: number, operationId: string | undefined): EventToAppend =>
  fixtures.roomEvent(event, second, {
    id: fixtures.createDeterministicId(String(n)),
    // This makes some callbacks more than a minute late.
    recordedAt: fixtures.at(40 + n),
    source: found || event.type === 'RoomObserved' ? 'reconciliation' : 'callback',
    timeSource: loose && event.type === 'RoomCreated' ? 'createTime' : 'eventTime',
    ...(operationId !== undefined && { operationId }),
    // Findings that earlier releases stored have no window.
    ...((found || event.type === 'RoomObserved') &&
      second % 3 !== 0 && { window: { after: fixtures.at(second - 1.5), by: fixtures.at(second + 1.5) } }),
  })

/** Builds a review of an event, which may or may not have an anomaly. */
const buildReview = (eventId: string, n: number): EventToAppend => {
  const data = { eventId, kinds: ['late-callback', 'owner-gap'], note: `${n}`, requestedBy: { kind: 'apiKey', id: 'auditor' } }
  return {
    ...fixtures.roomEvent(fixtures.updated('', {}), 40 + n, { id: fixtures.createDeterministicId(String(n)) }),
    type: reviewEventType,
    data,
  }
}

/** Computes the expected state of each room by folding its whole stream at once. */
const foldAllRooms = async (store: EventStore): Promise<Map<string, RoomState>> => {
  const states = new Map<string, RoomState>()
  for (const id of rooms) {
    const events = []
    for await (const event of store.readStream(`room-${id}`)) {
      events.push(toRoomEvent(event))
    }
    states.set(id, foldRoom(events))
  }
  return states
}

const buildExpectedRow = (id: string, state: RoomState): object => {
  const { destroyedBy: _, statistics: __, ...life } = state.life!
  const pendingOperations = getOpenOperations(state).map(({ operationId, kind, status, requestedAt }) => ({
    operationId,
    kind,
    status,
    requestedAt,
  }))
  const vendorHeardAt = state.facts
    .map(({ metadata }) => metadata.recordedAt)
    .toSorted()
    .at(-1)
  return {
    roomId: id,
    ...life,
    ...getLifeStatistics(state.life!, state.operations),
    revision: state.factRevision,
    vendorHeardAt,
    pendingOperations,
    flags: computeRoomFlags(state),
  }
}

const getOwnershipPeriods = (owner: string, id: string, { facts }: RoomState): unknown[] =>
  readOwnerTrail(facts.map(toOwnerTrailEntry)).items.flatMap(({ to, life, since, until, sinceWithin, untilWithin }) =>
    to === owner ? [[id, life, since, until, sinceWithin ?? null, untilWithin ?? null]] : [],
  )

const expectIndexToMatchFullFold = async (roomIndex: RoomIndex, store: EventStore): Promise<void> => {
  const states = await foldAllRooms(store)
  const knownRooms = [...states].filter(([, state]) => state.life)
  expect(readAllPages((cursor) => roomIndex.listRooms({ limit: 2, sort: 'roomId', ...(cursor && { cursor }) }))).toEqual(
    knownRooms.map(([id, state]) => buildExpectedRow(id, state)),
  )
  for (const owner of accounts) {
    const ownedRoomIds = knownRooms.filter(([, { life }]) => life?.owner === owner).map(([id]) => id)
    expect(getPageItems(roomIndex.listRooms({ limit: 9, sort: 'roomId', owner })).map((room) => room.roomId)).toEqual(ownedRoomIds)
    const periods = getPageItems(roomIndex.ownerships(owner, { limit: 500 })).map(
      ({ roomId: id, life, since, until, sinceWithin, untilWithin }) => [id, life, since, until, sinceWithin ?? null, untilWithin ?? null],
    )
    expect(periods.toSorted(compareJson)).toEqual(
      [...states].flatMap(([id, state]) => getOwnershipPeriods(owner, id, state)).toSorted(compareJson),
    )
  }
  const operations = [...states.values()].flatMap((state) => state.operations).toSorted(compareNewestFirst)
  expect(getPageItems(roomIndex.listOperations({ limit: 500 }))).toEqual(operations)
  expect(roomIndex.openOperations({ limit: 500 })).toEqual(operations.filter(isOperationOpen).toReversed())
  expect(roomIndex.roomsToReconcile({ limit: 500 })).toEqual(
    [...states].flatMap(([id, state]) => (needsReconciliation(state) ? [id] : [])).toSorted(),
  )
  const broadcasts = [...states].flatMap(([id, state]) => buildBroadcasts(id, state))
  const now = Date.parse(fixtures.at(10_000))
  const listedBroadcasts = readAllPages((cursor) =>
    roomIndex.listBroadcasts({ limit: 2, sort: 'startedAt', ...(cursor && { cursor }) }, now),
  )
  expect(listedBroadcasts.toSorted(compareJson)).toEqual(broadcasts.map((row) => toBroadcastView(row, now)).toSorted(compareJson))
  const fullRange = { key: 'all', from: 0, to: Date.parse(fixtures.at(10_000)) }
  const [totals] = await roomIndex.sumBroadcasts('day', [fullRange], fullRange.to)
  expect(totals?.broadcasts ?? 0).toBe(broadcasts.length)
  const anomalies = [...states]
    .flatMap(([id, state]) => findRoomAnomalies(id, state, { lateMs: defaultLateCallbackMs }))
    .toSorted(compareNewestKnownFirst)
  expect(readAllPages((cursor) => roomIndex.listAnomalies({ limit: 2, ...(cursor && { cursor }) }))).toEqual(anomalies)
  const reviewed = anomalies.filter(({ reviews }) => reviews)
  const total = Object.fromEntries(
    Map.groupBy(reviewed, ({ kind }) => kind)
      .entries()
      .map(([kind, group]) => [kind, group.length]),
  )
  expect(roomIndex.listAnomalies({ limit: 500, reviewed: true })).toEqual({ items: reviewed, nextCursor: null, total })
  const unreported = [...states.values()].flatMap(findUnreportedChanges)
  const callbackFacts = [...states.values()].flatMap(({ facts }) => facts.filter(({ metadata }) => metadata.source === 'callback'))
  expect(roomIndex.summarizeUnreported('')).toEqual({
    changes: unreported.length,
    unexplainedOwners: unreported.filter(({ isUnexplainedOwner }) => isUnexplainedOwner).length,
    foundAt: getLatestRecordedAt(unreported),
    callbackAt: getLatestRecordedAt(callbackFacts.map(({ metadata }) => metadata)),
  })
}
const getLatestRecordedAt = (records: readonly { readonly recordedAt: string }[]): string | null =>
  records
    .map(({ recordedAt }) => recordedAt)
    .toSorted()
    .at(-1) ?? null
const compareJson = (a: unknown, b: unknown): number => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1)
const compareNewestKnownFirst = (a: Anomaly, b: Anomaly): number => {
  const getSortKey = ({ knownAt, occurredAt, roomId: room, eventIds, kind }: Anomaly) =>
    [knownAt, occurredAt, room, eventIds.at(-1), kind].join()
  return getSortKey(a) < getSortKey(b) ? 1 : -1
}
const compareNewestFirst = (a: Operation, b: Operation): number =>
  `${b.requestedAt}${b.operationId}` < `${a.requestedAt}${a.operationId}` ? -1 : 1

const createAppendStep = (event: RoomEventInput, second: number, found = false) =>
  ({ kind: 'append', input: ['r1', event] as [string, RoomEventInput], second, loose: false, mine: false, found }) as const
/**
 * A callback in the same millisecond as a reconciliation check reports the previous owner. The owner that the check found counts as a
 * change only after that callback arrives.
 */
const callbackTiedWithCheck = [
  createAppendStep({ type: 'RoomMetadataSet', data: { roomId: 'r1', entries: { k: 'v' } } }, 0),
  { kind: 'wait' } as const,
  createAppendStep(fixtures.ownerChanged('r1', undefined, 'berta'), 10, true),
  createAppendStep(fixtures.accepted('r1-op-1'), 0),
  createAppendStep({ type: 'RoomObserved', data: { roomId: 'r1', exists: false } }, 0),
  createAppendStep(fixtures.ownerChanged('r1', 'anna', 'anna'), 10),
]

/** The second callback moves the check after itself, and so counts as late. */
const callbackInWindowOfCheck = [
  createAppendStep(fixtures.created('r1', 'anna'), 0),
  createAppendStep({ type: 'RoomObserved', data: { roomId: 'r1', exists: false } }, 7),
  { kind: 'wait' } as const,
  createAppendStep({ type: 'RoomMetadataSet', data: { roomId: 'r1', entries: { k: 'v' } } }, 8),
]

describe('the room index', () => {
  it('matches a full fold of the log after any sequence of events, restarts, crashes, and rebuilds', async () => {
    const tempDir = createTempDirectory()
    let fileCount = 0
    await fc.assert(
      fc.property(
        fc.array(step, { maxLength: 40 }),
        fc.integer({ min: 1, max: 6 }),
        fc.constantFrom(1, 5_000, 1_000_000),
        fc.constantFrom(undefined, { min: 1, max: 2 }),
        async (steps, batchSize, cacheSize, compactionLimits) => {
          const store = createMemoryStore()
          const problems: string[] = []
          const logger = collectMessages(problems)
          let file = join(tempDir, `${(fileCount += 1)}.db`)
          const openIndex = async (): Promise<RoomIndex> => {
            const openedIndex = await openRoomIndex({
              file,
              store,
              batchSize,
              cacheSize,
              logger,
              ...(compactionLimits && { compactionLimits }),
            })
            await openedIndex.start()
            return openedIndex
          }
          let roomIndex = await openIndex()
          try {
            const requestedIds = new Set<string>()
            const roomByStep = new Map<number, string>()
            for (const [n, currentStep] of steps.entries()) {
              if (currentStep.kind === 'append' && 'input' in currentStep) {
                const [id, event] = currentStep.input
                const operationId = 'operationId' in event.data ? event.data.operationId : undefined
                if (event.type === 'RoomUpdateRequested' && requestedIds.has(operationId!)) {
                  continue
                }
                if (operationId !== undefined) {
                  requestedIds.add(operationId)
                }
                const confirmedOperationId = operationId === undefined && currentStep.mine ? `${id}-op-${rooms.indexOf(id) + 1}` : undefined
                await fixtures.record(store, id, buildEvent(currentStep, n, confirmedOperationId))
                roomByStep.set(n, id)
              } else if (currentStep.kind === 'review' && 'of' in currentStep) {
                const [reviewedStep, id] = [...roomByStep][currentStep.of % roomByStep.size] ?? []
                if (id !== undefined) {
                  await fixtures.record(store, id, buildReview(fixtures.createDeterministicId(String(reviewedStep)), n))
                }
              } else if (currentStep.kind === 'wait') {
                await waitUntilCaughtUp(roomIndex)
              } else if (currentStep.kind === 'rebuild') {
                await roomIndex.rebuild()
              } else {
                const crashedFile = join(tempDir, `${(fileCount += 1)}.db`)
                // Copy the files as a process that is killed now would leave them.
                if (currentStep.kind === 'crash') {
                  for (const suffix of ['', '-wal']) {
                    if (existsSync(file + suffix)) {
                      copyFileSync(file + suffix, crashedFile + suffix)
                    }
                  }
                }
                await roomIndex.stop()
                if (currentStep.kind === 'crash') {
                  file = crashedFile
                }
                roomIndex = await openIndex()
              }
            }
            await waitUntilCaughtUp(roomIndex)
            await expectIndexToMatchFullFold(roomIndex, store)
            expect(problems).toEqual([])
          } finally {
            await roomIndex.stop()
            await store.close()
          }
        },
      ),
      {
        numRuns: scaleCaseCount(400),
        examples: [
          [callbackTiedWithCheck, 1, 1, undefined],
          [callbackInWindowOfCheck, 1, 1, undefined],
        ],
      },
    )
  })
})
