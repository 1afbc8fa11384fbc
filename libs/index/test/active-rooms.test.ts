import { describe, expect, it } from 'vitest'
import { createDerivedFile } from '#index/derived'
import { join } from 'node:path'
import { activeRoomsSql, roomIdsSql } from '../src/queries.js'
import { roomIndexSchema } from '../src/schema.js'
import { waitUntilCaughtUp, createTempDirectory, startTestIndex, openTempStore } from './support/open.js'
import { created, creationRequested, destroyed, record, roomEvent } from './support/room-events.js'

describe('rooms that are there', () => {
  it('given rooms of which one has ended, when they are asked for, then the others come in their order, page by page', async () => {
    const store = await openTempStore()
    const directory = await startTestIndex(store, { file: join(createTempDirectory(), 'directory.db') })
    expect([directory.activeRooms({ limit: 10 }), directory.randomActiveRoom()]).toEqual([[], undefined])
    for (const id of ['d', 'b', 'a', 'c']) {
      await record(store, id, roomEvent(created(id, 'anna'), 0))
    }
    await record(store, 'b', roomEvent(destroyed('b'), 5))
    await waitUntilCaughtUp(directory)
    expect(directory.activeRooms({ limit: 2 })).toEqual(['a', 'c'])
    // The last one of a page may have gone meanwhile.
    expect(directory.activeRooms({ limit: 2, after: 'b' })).toEqual(['c', 'd'])
    expect(directory.activeRooms({ limit: 2, after: 'd' })).toEqual([])
    expect(directory.countActive(['a', 'b', 'd', 'unknown'])).toBe(2)
    expect([directory.roomIds({ limit: 3 }), directory.roomIds({ limit: 3, after: 'b' })]).toEqual([
      ['a', 'b', 'c'],
      ['c', 'd'],
    ])
    // One that was only asked for is in no other list of rooms.
    await record(store, 'bb', roomEvent(creationRequested('bb', 'op'), 0))
    await waitUntilCaughtUp(directory)
    expect(directory.roomIds({ limit: 3, after: 'a' })).toEqual(['b', 'bb', 'c'])
    const drawn = new Set(Array.from({ length: 200 }, () => directory.randomActiveRoom()))
    expect([...drawn].toSorted()).toEqual(['a', 'c', 'd'])
  })

  it('given many rooms and operations, when a page of all ids is read, then SQLite merges two indexes, without sorting', () => {
    const plan = createDerivedFile(':memory:', roomIndexSchema)
      .prepare(`EXPLAIN QUERY PLAN ${roomIdsSql}`)
      .all({ after: 'a', limit: 100 })
      .map(({ detail }) => String(detail))
      .join()
    expect(plan).toMatch(/MERGE \(UNION\).*COVERING INDEX operations_of_room \(room_id>\?\)/)
    expect(plan).not.toContain('TEMP B-TREE')
  })

  it('given many rooms that have ended, when a page is read, then SQLite does not walk them', () => {
    const plan = createDerivedFile(':memory:', roomIndexSchema).prepare(`EXPLAIN QUERY PLAN ${activeRoomsSql}`).all('a', 100)
    expect(plan.map(({ detail }) => detail)).toEqual(['SEARCH rooms USING PRIMARY KEY (status=? AND room_id>?)'])
  })
})
