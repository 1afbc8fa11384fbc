import { readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, it, vi } from 'vitest'
import type { EventStore } from '#store'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { openRoomIndex, type RoomIndex } from '../../src/index.js'
import { waitUntilCaughtUp, createTempDirectory, startTestIndex, getPageItems, openTempStore } from '../support/open.js'
import { created, record, roomEvent, updated } from '../support/room-events.js'
import { collectMessages } from '../../../../test/support/service/test-logger.js'

const listRoomIds = (roomIndex: RoomIndex): string[] =>
  getPageItems(roomIndex.listRooms({ limit: 500, sort: 'roomId' })).map(({ roomId }) => roomId)

const recordRooms = async (store: EventStore, ...ids: string[]): Promise<void> => recordRoomsWithOwner('anna', store, ids)
const recordRoomsWithOwner = async (owner: string, store: EventStore, ids: readonly string[]): Promise<void> => {
  for (const id of ids) {
    await record(store, id, roomEvent(created(id, owner, { roomName: id.repeat(200) }), 0))
  }
}

/** Creates a store with three rooms, indexes them, and stops the index. */
const buildIndex = async () => {
  const store = await openTempStore()
  await recordRooms(store, 'r1', 'r2', 'r3')
  const file = join(createTempDirectory(), 'deep', 'er', 'directory.db')
  const roomIndex = await startTestIndex(store, { file })
  await waitUntilCaughtUp(roomIndex)
  await roomIndex.stop()
  return { store, file }
}

describe('a reopened index', () => {
  it('restores a room with a long history from its snapshot, and also applies the later events', async () => {
    const store = await openTempStore()
    const options = { file: join(createTempDirectory(), 'directory.db'), compactionLimits: { min: 2, max: 8 } }
    const firstIndex = await startTestIndex(store, options)
    const renames = Array.from({ length: 8 }, (_, n) => roomEvent(updated('r1', { roomName: `name ${n}` }), n + 1))
    await record(store, 'r1', roomEvent(created('r1', 'anna'), 0), ...renames)
    await waitUntilCaughtUp(firstIndex)
    const infos = [{ notice: 'soon' }, { maxMemberCount: 7 }, { activityStatus: 3 }]
    await record(store, 'r1', ...infos.map((info, n) => roomEvent(updated('r1', info), 10 + n)))
    await waitUntilCaughtUp(firstIndex)
    expect(firstIndex.loadSnapshot('r1')?.revision).toBe(8)
    await firstIndex.stop()

    const secondIndex = await startTestIndex(store, options)
    await record(store, 'r1', roomEvent(updated('r1', { roomName: 'last' }), 20))
    await waitUntilCaughtUp(secondIndex)
    expect(getPageItems(secondIndex.listRooms({ limit: 1 }))).toMatchObject([{ info: Object.assign({ roomName: 'last' }, ...infos) }])
  })

  it('serves queries before it is started, and resumes from its checkpoint', async () => {
    const { store, file } = await buildIndex()
    const startPositions: (bigint | undefined)[] = []
    const observedStore: EventStore = { ...store, follow: (options) => (startPositions.push(options?.after), store.follow(options)) }
    const messages: string[] = []
    const roomIndex = await openRoomIndex({ file, store: observedStore, logger: collectMessages(messages) })
    expect(listRoomIds(roomIndex)).toEqual(['r1', 'r2', 'r3'])

    await recordRooms(store, 'r4')
    await record(store, 'r1', roomEvent(updated('r1', { roomName: 'new' }), 5))
    await roomIndex.start()
    await waitUntilCaughtUp(roomIndex)
    expect(listRoomIds(roomIndex)).toEqual(['r1', 'r2', 'r3', 'r4'])
    expect(getPageItems(roomIndex.listRooms({ limit: 1 }))).toMatchObject([{ roomId: 'r1', owner: 'anna', info: { roomName: 'new' } }])
    expect(startPositions).toEqual([3n])
    expect(messages).toEqual([])
    await roomIndex.stop()
  })

  it.each(['soft-deleted', 'hard-deleted'] as const)(
    'does not scan the log if the stream of the last indexed event is %s',
    async (restriction) => {
      const { store, file } = await buildIndex()
      const readAll = vi.fn<EventStore['readAll']>(store.readAll)
      const restrictedStore: EventStore = {
        ...store,
        readAll,
        readStream: (stream, options) => store.readStream(stream === 'room-r3' ? 'room-none' : stream, options),
        canHideEvents: true,
        inspectStream: async () => ({ restriction, firstRevision: -1 }),
      }

      const roomIndex = await openRoomIndex({ file, store: restrictedStore, logger: collectMessages([]) })

      expect(listRoomIds(roomIndex)).toEqual(['r1', 'r2', 'r3'])
      expect(readAll).not.toHaveBeenCalled()
      await roomIndex.stop()
    },
  )

  const createOtherStore = async (ids: string[]): Promise<EventStore> => {
    const store = await openTempStore()
    await recordRoomsWithOwner('berta', store, ids)
    return store
  }
  it.each([
    ['shorter', ['q1']],
    ['longer', ['q1', 'q2', 'q3', 'q4', 'q5']],
    ['made up of the same rooms in a different order', ['r3', 'r2', 'r1', 'r4']],
    ['made up of the same rooms in the same order', ['r1', 'r2', 'r3', 'r4']],
  ])('is rebuilt if it was built from a different event log (%s)', async (_, ids) => {
    const { file } = await buildIndex()
    const roomIndex = await startTestIndex(await createOtherStore(ids), { file })
    expect(roomIndex.messages.join()).toContain('another log')
    await waitUntilCaughtUp(roomIndex)
    expect(listRoomIds(roomIndex)).toEqual(ids.toSorted())
    expect(getPageItems(roomIndex.listRooms({ limit: 9, owner: 'anna' }))).toEqual([])
  })

  const corruptions: [string, (file: string) => void][] = [
    ['is missing', (file) => rmSync(file)],
    ['is empty', (file) => truncateSync(file)],
    [
      'is not a database',
      (file) => writeFileSync(file, 'no database at all, but a text that is long enough to be taken for one\n'.repeat(99)),
    ],
    ['is truncated', (file) => truncateSync(file, 4096 * 5)],
    ['has its middle overwritten', (file) => writeFileSync(file, overwriteMiddle(readFileSync(file)))],
    ['has a different format version', (file) => executeSql(file, 'PRAGMA user_version = 99')],
    ['is an unrelated database', (file) => executeSql(file, 'DROP TABLE rooms; DROP TABLE checkpoint; PRAGMA user_version = 0')],
    ['has the right version but lacks a table', (file) => executeSql(file, 'DROP TABLE checkpoint')],
  ]
  const overwriteMiddle = (bytes: Buffer): Buffer => bytes.fill(0xff, 4096, bytes.length - 4096)
  const executeSql = (file: string, sql: string): void => {
    const db = new DatabaseSync(file)
    db.exec(sql)
    db.close()
  }
  it.each(corruptions)('is rebuilt when its file %s', async (_, corrupt) => {
    const { store, file } = await buildIndex()
    corrupt(file)
    const roomIndex = await startTestIndex(store, { file })
    await waitUntilCaughtUp(roomIndex)
    expect(listRoomIds(roomIndex)).toEqual(['r1', 'r2', 'r3'])
  })

  it('fails to open a file that is already in use, without affecting the running index', async () => {
    const { store, file } = await buildIndex()
    const roomIndex = await startTestIndex(store, { file })
    await expect(openRoomIndex({ file, store })).rejects.toThrow('in use')
    await recordRooms(store, 'r4')
    await waitUntilCaughtUp(roomIndex)
    await roomIndex.stop()
    const reopenedIndex = await openRoomIndex({ file, store })
    expect(listRoomIds(reopenedIndex)).toEqual(['r1', 'r2', 'r3', 'r4'])
    await reopenedIndex.stop()
  })

  it('fails to open while the store is unavailable, and opens once the store is available again', async () => {
    const { store, file } = await buildIndex()
    const failingStore: EventStore = {
      ...store,
      readStream: () => {
        throw new Error('away')
      },
    }
    await expect(openRoomIndex({ file, store: failingStore })).rejects.toThrow('away')
    const roomIndex = await openRoomIndex({ file, store })
    expect(listRoomIds(roomIndex)).toEqual(['r1', 'r2', 'r3'])
    await roomIndex.stop()
  })
})

describe('rebuilding the index', () => {
  it('repairs rows that do not match the log, and keeps following new events', async () => {
    const { store, file } = await buildIndex()
    const db = new DatabaseSync(file)
    db.exec(`UPDATE room_views SET view = replace(view, 'anna', 'mallory'); DELETE FROM rooms WHERE room_id = 'r2'`)
    db.close()
    // Simulate a crash. Otherwise, the shutdown marker would reveal that the file was modified.
    rmSync(`${file}-seal`)
    const roomIndex = await startTestIndex(store, { file })
    await waitUntilCaughtUp(roomIndex)
    expect(listRoomIds(roomIndex)).toEqual(['r1', 'r3'])

    await Promise.all([roomIndex.rebuild(), roomIndex.rebuild()])
    await waitUntilCaughtUp(roomIndex)
    expect(getPageItems(roomIndex.listRooms({ limit: 9, sort: 'roomId' }))).toMatchObject([
      { roomId: 'r1', owner: 'anna' },
      { roomId: 'r2', owner: 'anna' },
      { roomId: 'r3', owner: 'anna' },
    ])
    await recordRooms(store, 'r4')
    await waitUntilCaughtUp(roomIndex)
    expect(listRoomIds(roomIndex)).toHaveLength(4)
  })

  it('leaves a stopped index empty until it is started', async () => {
    const { store, file } = await buildIndex()
    const roomIndex = await openRoomIndex({ file, store })
    await roomIndex.rebuild()
    expect([listRoomIds(roomIndex), roomIndex.status()]).toEqual([[], { position: -1n, caughtUp: false }])
    await roomIndex.start()
    await waitUntilCaughtUp(roomIndex)
    expect(listRoomIds(roomIndex)).toEqual(['r1', 'r2', 'r3'])
    await roomIndex.stop()
  })

  it('starts automatically when a query finds that the file is corrupt', async () => {
    const store = createMemoryStore()
    // Write more than SQLite caches, so that the query has to read the file.
    const entries = { k: 'v'.repeat(250_000) }
    for (let n = 0; n < 400; n += 1) {
      await record(store, `r${n}`, roomEvent({ type: 'RoomMetadataSet', data: { roomId: `r${n}`, entries } }, 0))
    }
    const file = join(createTempDirectory(), 'directory.db')
    const roomIndex = await startTestIndex(store, { file })
    await waitUntilCaughtUp(roomIndex)
    writeFileSync(file, readFileSync(file).fill(0xff, 4096))
    expect(() => listRoomIds(roomIndex)).toThrow('malformed')

    // Wait for the damaged 100 MB index to be rebuilt, which can take a long time on a busy machine.
    await expect.poll(() => roomIndex.status().caughtUp && listRoomIds(roomIndex).length).toBe(400)
    expect(roomIndex.messages.join()).toContain('damaged')
  })
})
