import { describe, expect, it } from 'vitest'
import type { RoomEvent } from '#room'
import { at, created, metadataSet, ownerChanged } from '../../../room/test/support/fixtures.js'
import { readOwnerPage } from '../../src/rooms/owner-page.js'
import { readOwnerAt } from '../../src/rooms/ownerships.js'
import { readRoomAsOf } from '../../src/rooms/room-as-of.js'
import { readHistoryPage } from '../../src/rooms/room-history.js'
import { getTimelineKnownAt, type RoomTimeline } from '../../src/rooms/timeline/room-timeline.js'
import { createTimelineFixture, projections, roomId } from './timeline-fixture.js'

const scoreEvent = (revision: number, ms = revision * 10): RoomEvent =>
  metadataSet({ score: String(revision) }).at(ms, { recordedAt: at(revision * 10) }, { revision })

/** Builds the events of one life with frequent score updates. The owner changes once, at revision 5. */
const createBusyLife = (length: number, secondOwner = 'ben'): readonly RoomEvent[] =>
  Array.from({ length }, (_, revision) => scoreEvent(revision))
    .with(0, created('anna').at(0, {}, { revision: 0 }))
    .with(5, ownerChanged('anna', secondOwner).at(50, {}, { revision: 5 }))

const historyOptions = { limit: 50, includeOperations: false } as const
const middle = at(10_005)
const readOwner = (timeline: RoomTimeline) => readOwnerAt(timeline, middle)

describe('the cost of a query after a new fact', () => {
  const queries: Record<string, (timeline: RoomTimeline) => Promise<unknown>> = {
    'the newest page of the history': (timeline) => readHistoryPage(timeline, { ...historyOptions, order: 'desc' }, projections),
    'the first page of the history': (timeline) => readHistoryPage(timeline, { ...historyOptions, order: 'asc' }, projections),
    'a history of a rare type': (timeline) =>
      readHistoryPage(timeline, { ...historyOptions, order: 'desc', types: ['OwnerChanged'] }, projections),
    'the owner trail': (timeline) => readOwnerPage(timeline, {}, projections),
    'the room at a past time': (timeline) => readRoomAsOf(timeline, { at: middle }),
    'the owner lookup': async (timeline) => [await readOwner(timeline), await readOwner(await getTimelineKnownAt(timeline, at(15)))],
  }

  /** Counts the events of the segments that a query uses, whether or not they are cached. */
  const countUsedEvents = async (timeline: RoomTimeline, query: (timeline: RoomTimeline) => Promise<unknown>): Promise<number> => {
    let count = 0
    const readSegment: RoomTimeline['reader']['readSegment'] = (id, segment) => {
      count += segment.revisions.length
      return timeline.reader.readSegment(id, segment)
    }
    const readOwnerFacts = async (id, segment) => (await readSegment(id, segment)).facts
    // Copies of the segments have no cached ownerships.
    const segments = timeline.segments.map((segment) => ({ ...segment }))
    await query({ ...timeline, segments, reader: { readSegment, readOwnerFacts } })
    return count
  }

  it.each([
    ['every fact arrived in order', scoreEvent(2_000)],
    ['one fact arrived very late', scoreEvent(2_000, 25)],
  ])('does not grow with the number of events in the broadcast if %s', async (_, earlierFact) => {
    const { stream, timelines } = createTimelineFixture()
    stream.events = [...createBusyLife(2_000), earlierFact]
    await timelines.query(roomId, readOwner)
    stream.events = [...stream.events, scoreEvent(2_001)]
    stream.readCount = 0
    const timeline = await timelines.query(roomId, async (current) => current)
    expect(stream.readCount).toBeLessThanOrEqual(100)
    for (const [name, query] of Object.entries(queries)) {
      expect(await countUsedEvents(timeline, query), name).toBeLessThanOrEqual(300)
    }
  })
})

describe('the timeline cache', () => {
  it('reads only the facts about owners for an owner trail, and only once', async () => {
    const { stream, timelines } = createTimelineFixture()
    stream.events = createBusyLife(500)
    await timelines.query(roomId, async () => undefined)
    stream.readCount = 0
    const readTrail = async () => JSON.stringify(await timelines.query(roomId, (timeline) => readOwnerPage(timeline, {}, projections)))
    expect(await readTrail()).toBe(await readTrail())
    expect(stream.readCount).toBe(2)
  })

  it('does not block the event loop while it builds the timeline of a room with a long history', async () => {
    const { stream, timelines } = createTimelineFixture()
    stream.events = createBusyLife(2_000)
    const readCounts = new Set<number>()
    let isBuilt = false
    const pendingQuery = timelines.query(roomId, readOwner).finally(() => (isBuilt = true))
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve))
      readCounts.add(stream.readCount)
      if (isBuilt) {
        break
      }
    }
    await pendingQuery
    expect(readCounts.size).toBeGreaterThan(3)
  })

  it('keeps a timeline when another stream is invalidated', async () => {
    const { stream, store, timelines } = createTimelineFixture()
    stream.events = createBusyLife(200)
    await timelines.query(roomId, readOwner)
    stream.readCount = 0
    store.invalidation.invalidate(['room-other'])
    await timelines.query(roomId, readOwner)
    expect(stream.readCount).toBe(0)
  })

  it('stops returning an erased account when its stream is invalidated', async () => {
    const { stream, timelines } = createTimelineFixture()
    stream.events = createBusyLife(200)
    expect(await timelines.query(roomId, readOwner)).toMatchObject({ owner: 'ben' })
    stream.events = createBusyLife(200, 'erased')
    stream.invalidate()
    expect(await timelines.query(roomId, readOwner)).toMatchObject({ owner: 'erased' })
  })

  it('repeats a query that was in flight during an erasure', async () => {
    const { stream, timelines } = createTimelineFixture()
    stream.events = createBusyLife(200)
    const result = await timelines.query(roomId, async (timeline) => {
      const owner = await readOwner(timeline)
      stream.events = createBusyLife(200, 'erased')
      stream.invalidate()
      return owner
    })
    expect(result).toMatchObject({ owner: 'erased' })
  })

  it.each([
    ['an older backup is restored', (events: readonly RoomEvent[]) => events.slice(0, 3), { is: 'owned', owner: 'anna' }],
    ['the start of the stream is deleted', (events: readonly RoomEvent[]) => events.slice(100), { is: 'unnamed' }],
  ])('rebuilds a timeline after %s', async (_, change, expected) => {
    const { stream, timelines } = createTimelineFixture()
    stream.events = createBusyLife(200)
    await timelines.query(roomId, readOwner)
    stream.events = change(stream.events)
    expect(await timelines.query(roomId, readOwner)).toMatchObject(expected)
  })
})
