import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  buildRoomTimeline,
  describeOwnerGaps,
  findOwnerAt,
  foldRoom,
  getOwnerTrailItems,
  getRoomStateAsOf,
  groupByRoomLife,
  isFact,
  isOperationOpen,
  readHistory,
  readOwnerTrail,
  summarizeFact,
  toOwnerTrailEntry,
  toRoomView,
  wasRejectedByCheck,
  type PointInTimeFilter,
  type RoomState,
} from '#room'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'
import { toHistoryEntry } from '../../../room/test/support/fixtures.js'
import { getQueryTimes } from '../../../room/test/support/ledgers.js'
import { readRoomLifeEnds } from '../../src/rooms/life-ends.js'
import { readOwnerPage } from '../../src/rooms/owner-page.js'
import { readOwnerAt } from '../../src/rooms/ownerships.js'
import { readFinishedOperation, readRoomAsOf } from '../../src/rooms/room-as-of.js'
import { readHistoryPage, type HistoryQuery } from '../../src/rooms/room-history.js'
import { getTimelineKnownAt, type RoomTimeline } from '../../src/rooms/timeline/room-timeline.js'
import { isRefusal, type Refusal } from '../../src/common/refusal.js'
import { arbitraryDisturbedRooms } from './disturbed-rooms.js'
import { createTimelineFixture, projections, roomId } from './timeline-fixture.js'

const readEveryPage = async <Page extends { readonly nextCursor: string | null }>(
  readPage: (cursor?: string) => Promise<Page | Refusal>,
): Promise<readonly Page[]> => {
  const pages: Page[] = []
  do {
    const page = await readPage(pages.at(-1)?.nextCursor ?? undefined)
    if (isRefusal(page)) {
      expect(page.refused).toBe('room-not-known-at')
      return []
    }
    pages.push(page as Page)
  } while (pages.at(-1)!.nextCursor !== null)
  return pages
}

/** Returns the value as a client sees it, without the given fields. */
const toJson = (value: unknown, ...omitted: string[]): unknown =>
  JSON.parse(JSON.stringify(value ?? null, (key, member: unknown) => (omitted.includes(key) ? undefined : member)))

const expectSameHistory = async (timeline: RoomTimeline, room: RoomState, query: HistoryQuery): Promise<void> => {
  const { types, from, to, at, knownAt, order, limit } = query
  const factEntries = readHistory(room.facts.map(toHistoryEntry), query)
  const callEntries = getRoomStateAsOf(room, { at, knownAt }).state.calls.map(({ revision, type, metadata }) => ({
    revision,
    type,
    ...metadata,
  }))
  const expected = [...factEntries, ...(factEntries.length > 0 ? callEntries : [])]
    .filter(({ type, occurredAt }) => (!types || types.includes(type)) && occurredAt >= (from ?? '') && occurredAt < (to ?? '~'))
    .toSorted((a, b) => (order === 'asc' ? a.revision - b.revision : b.revision - a.revision))

  const pages = await readEveryPage((cursor) => readHistoryPage(timeline, { ...query, cursor }, projections))
  const items = pages.flatMap((page) => page.items)
  expect(items.map(({ revision }) => revision)).toEqual(expected.map(({ revision }) => revision))
  expect(pages.slice(0, -1).map((page) => page.items.length)).toEqual(pages.slice(0, -1).map(() => limit))
  expect(toJson(items.filter(isFact), 'position', 'requestedBy')).toEqual(toJson(expected.filter(isFact)))
  const findRequester = (id: string | undefined) => room.operations.find(({ operationId }) => operationId === id)?.requestedBy
  expect(items.map(({ requestedBy }) => requestedBy)).toEqual(items.map(({ operationId }) => findRequester(operationId)))
}

const expectSameOwners = async (timeline: RoomTimeline, room: RoomState, asOf: PointInTimeFilter, limit: number): Promise<void> => {
  const { gaps, continuous } = readOwnerTrail(room.facts.map(toOwnerTrailEntry), asOf)
  // Only the vendor's rejection unlinks a callback. A check never rejects a transfer that has a callback, but the generator's links are random.
  const knownOperations = getRoomStateAsOf(room, { knownAt: asOf.knownAt }).state.operations
  const items = getOwnerTrailItems({ ...room, operations: knownOperations.filter((operation) => !wasRejectedByCheck(operation)) }, asOf)
  const pages = await readEveryPage((cursor) => readOwnerPage(timeline, { ...asOf, limit, cursor }, projections))
  expect(pages.length === 0).toBe(getRoomStateAsOf(room, asOf).state.facts.length === 0)
  if (pages.length === 0) {
    return
  }
  const shownItems = pages.flatMap((page) => page.items)
  expect(toJson(shownItems, 'position', 'requestedBy')).toEqual(toJson(items, 'revision'))
  const notes = describeOwnerGaps(items).map(({ text }) => text)
  for (const page of pages) {
    expect({ gaps: page.gaps, continuous: page.continuous, notes: page.notes ?? [] }).toEqual({ gaps, continuous, notes })
  }
}

const expectSameRoom = async (timeline: RoomTimeline, room: RoomState, asOf: PointInTimeFilter): Promise<void> => {
  const actual = await readRoomAsOf(timeline, asOf)
  const expected = getRoomStateAsOf(room, asOf)
  expect(toJson([toRoomView(roomId, actual.state), actual.uncertain])).toEqual(
    toJson([toRoomView(roomId, expected.state), expected.uncertain]),
  )
  const { at = '9999-12-31T23:59:59.999Z', knownAt } = asOf
  expect(await readOwnerAt(await getTimelineKnownAt(timeline, knownAt), at)).toEqual(findOwnerAt(room.facts, { at, knownAt }))
}

const expectSameLifeEnds = async (timeline: RoomTimeline, room: RoomState): Promise<void> => {
  const lives = groupByRoomLife(buildRoomTimeline(room.facts, summarizeFact))
  const expected = lives.flatMap(({ life, end, placed }) => (end ? [{ life, end, lastFact: placed.at(-1)!.fact }] : []))
  expect(await readRoomLifeEnds(timeline)).toEqual(expected)
}

const optionalPick = fc.option(fc.nat(), { freq: 2, nil: undefined })
const queries = fc.record({
  at: optionalPick,
  knownAt: optionalPick,
  from: fc.option(fc.nat(), { freq: 2, nil: undefined }),
  to: optionalPick,
  types: fc.constantFrom(undefined, undefined, ['OwnerChanged'], ['RoomUpdated', 'RequestAccepted']),
  order: fc.constantFrom('asc' as const, 'desc' as const),
  limit: fc.integer({ min: 2, max: 30 }),
})

it('returns the same query results as replaying the full history, even with late and duplicate facts', async () => {
  let segmentCount = 0
  const numRuns = scaleCaseCount(400)
  const property = fc.property(
    arbitraryDisturbedRooms,
    fc.integer({ min: 1, max: 5 }),
    fc.array(fc.tuple(fc.nat(100), queries), { minLength: 1, maxLength: 3 }),
    async (events, factsPerSegment, steps) => {
      const { stream, timelines } = createTimelineFixture(factsPerSegment)
      const lengths = steps.map(([percent]) => Math.ceil((events.length * percent) / 100)).toSorted((a, b) => a - b)
      for (const [index, [, query]] of steps.entries()) {
        stream.events = events.slice(0, index === steps.length - 1 ? undefined : lengths[index])
        const room = foldRoom(stream.events)
        const eventTimes = getQueryTimes(room.facts)
        const pickTime = (pick: number | undefined) => (pick === undefined ? undefined : eventTimes[pick % eventTimes.length])
        const knownAt = query.knownAt === undefined ? undefined : stream.events[query.knownAt % stream.events.length]?.metadata.recordedAt
        const asOf = { at: pickTime(query.at), knownAt }

        await timelines.query(roomId, async (timeline) => {
          const { order, limit } = query
          await expectSameHistory(timeline, room, { order, limit, includeOperations: true })
          await expectSameHistory(timeline, room, {
            ...query,
            ...asOf,
            from: pickTime(query.from),
            to: pickTime(query.to),
            includeOperations: true,
          })
          await expectSameOwners(timeline, room, {}, limit)
          await expectSameOwners(timeline, room, asOf, limit)
          await expectSameLifeEnds(timeline, room)
          for (const operation of room.operations.filter((candidate) => !isOperationOpen(candidate))) {
            expect(await readFinishedOperation(timeline, operation.operationId)).toEqual(operation)
          }
          await expectSameRoom(timeline, room, asOf)
          for (const at of eventTimes.filter((_, place) => place % 11 === limit % 11)) {
            await expectSameRoom(timeline, room, { at })
            await expectSameOwners(timeline, room, { at }, Infinity)
          }
          segmentCount += timeline.segments.length - 1
        })
      }
    },
  )
  await fc.assert(property, { numRuns, endOnFailure: true })
  expect(segmentCount).toBeGreaterThan(numRuns)
}, 600_000)
