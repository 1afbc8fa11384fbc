import { expect, it } from 'vitest'
import { buildLostCallbacks } from '../../../../test/support/fixtures/lost-callbacks.js'
import { record, roomEvent, updated } from '../../../index/test/support/room-events.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { readRoomsBeforeOperations } from '../../src/rooms/room-before-operation.js'
import { readHistoryPage } from '../../src/rooms/room-history.js'
import { createRoomLedger } from '../../src/rooms/room-ledger.js'
import { projections } from './timeline-fixture.js'

const measureRoom = async (lostCount: number, kind) => {
  const store = createMemoryStore()
  await record(store, 'r', ...buildLostCallbacks('r', lostCount, kind))
  const ledger = createRoomLedger(store, { sdkAppId: 1, now: () => new Date().toISOString() })
  const timeline = await ledger.queryTimeline('r', async (current) => current)
  const { operations } = await ledger.load('r')
  /** Counts the events of the segments that a query uses, whether or not they are cached. */
  const countUsedEvents = async (query): Promise<number> => {
    let count = 0
    const readSegment = (roomId, segment) => {
      count += segment.revisions.length
      return timeline.reader.readSegment(roomId, segment)
    }
    await query({ ...timeline, reader: { readSegment, readRevisions: timeline.reader.readRevisions.bind(timeline.reader) } })
    return count
  }
  const readCommands = (page) => (counted) => readRoomsBeforeOperations({ queryTimeline: (_roomId, run) => run(counted) }, page)
  const readHistory = (order) => (counted) => readHistoryPage(counted, { limit: 50, includeOperations: false, order }, projections)
  const usedEvents = {
    firstCommands: await countUsedEvents(readCommands(operations.slice(0, 10))),
    middleCommands: await countUsedEvents(readCommands(operations.slice(lostCount / 2, lostCount / 2 + 10))),
    history: await countUsedEvents(readHistory('asc')),
  }
  for (let number = 1; number <= 20; number += 1) {
    await record(store, 'r', roomEvent(updated('r', { roomName: `later-${number}` }), 10 * (lostCount + 10 + number)))
    await ledger.loadCurrent('r')
  }
  return { usedEvents, room: await ledger.loadCurrent('r') }
}

it.for(['rename', 'transfer'])('leaves no lasting cost if the callbacks of many commands to %s a room were lost', async (kind) => {
  const [few, many] = [await measureRoom(100, kind), await measureRoom(1_000, kind)]

  for (const [query, count] of Object.entries(many.usedEvents)) {
    expect(count, query).toBeLessThanOrEqual(2 * few.usedEvents[query])
  }
  // Each further callback is applied to these.
  expect(many.room.facts.length + many.room.operations.length).toBeLessThan(64)
})
