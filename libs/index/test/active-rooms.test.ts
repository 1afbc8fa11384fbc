import { describe, expect, it } from 'vitest'
import { createReadModelFile } from '#index/projectors'
import { join } from 'node:path'
import { activeRoomsSql, roomIdsSql } from '../src/queries.js'
import { roomIndexSchema } from '../src/schema/schema.js'
import { waitUntilCaughtUp, createTempDirectory, startTestIndex, openTempStore } from './support/open.js'
import { created, creationRequested, destroyed, record, roomEvent } from './support/room-events.js'

describe('the list of active rooms', () => {
  it('pages through active rooms in ID order and excludes destroyed rooms', async () => {
    const store = await openTempStore()
    const roomIndex = await startTestIndex(store, { file: join(createTempDirectory(), 'directory.db') })
    expect([roomIndex.activeRooms({ limit: 10 }), roomIndex.randomActiveRoom()]).toEqual([[], undefined])
    for (const id of ['d', 'b', 'a', 'c']) {
      await record(store, id, roomEvent(created(id, 'anna'), 0))
    }
    await record(store, 'b', roomEvent(destroyed('b'), 5))
    await waitUntilCaughtUp(roomIndex)
    expect(roomIndex.activeRooms({ limit: 2 })).toEqual(['a', 'c'])
    // The last room of the previous page may have been destroyed in the meantime.
    expect(roomIndex.activeRooms({ limit: 2, after: 'b' })).toEqual(['c', 'd'])
    expect(roomIndex.activeRooms({ limit: 2, after: 'd' })).toEqual([])
    expect(roomIndex.countActive(['a', 'b', 'd', 'unknown'])).toBe(2)
    expect([roomIndex.roomIds({ limit: 3 }), roomIndex.roomIds({ limit: 3, after: 'b' })]).toEqual([
      ['a', 'b', 'c'],
      ['c', 'd'],
    ])
    // A room that was only requested appears in `roomIds`, but in no other list.
    await record(store, 'bb', roomEvent(creationRequested('bb', 'op'), 0))
    await waitUntilCaughtUp(roomIndex)
    expect(roomIndex.roomIds({ limit: 3, after: 'a' })).toEqual(['b', 'bb', 'c'])
    const sampledIds = new Set(Array.from({ length: 200 }, () => roomIndex.randomActiveRoom()))
    expect([...sampledIds].toSorted()).toEqual(['a', 'c', 'd'])
  })

  it('reads a page of room IDs by merging two indexes, without sorting', () => {
    const plan = createReadModelFile(':memory:', roomIndexSchema)
      .prepare(`EXPLAIN QUERY PLAN ${roomIdsSql}`)
      .all({ after: 'a', limit: 100 })
      .map(({ detail }) => String(detail))
      .join()
    expect(plan).toMatch(/MERGE \(UNION\).*COVERING INDEX operations_of_room \(room_id>\?\)/)
    expect(plan).not.toContain('TEMP B-TREE')
  })

  it('does not scan destroyed rooms to read a page of active rooms', () => {
    const plan = createReadModelFile(':memory:', roomIndexSchema).prepare(`EXPLAIN QUERY PLAN ${activeRoomsSql}`).all('a', 100)
    expect(plan.map(({ detail }) => detail)).toEqual(['SEARCH rooms USING PRIMARY KEY (status=? AND room_id>?)'])
  })
})
