import { expect, it } from 'vitest'
import { createReadModelFile, readLogCheckpoint } from '#index/projectors'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createIndexer } from '../../src/indexing/indexer.js'
import { roomIndexSchema } from '../../src/schema/schema.js'
import { created, ownerChanged, record, roomEvent } from '../support/room-events.js'

const roomIds = Array.from({ length: 20 }, (_, index) => `large-${index}`)
const lastStream = `room-${roomIds.at(-1)}`

/** Indexes rooms with a history of 1 MB each, and returns a batch with a late owner change for each of them. */
const setUp = async () => {
  const store = createMemoryStore()
  for (const roomId of roomIds) {
    await record(store, roomId, roomEvent(created(roomId, 'anna'), 0))
    for (let minute = 1; minute <= 5; minute += 1) {
      const entries = { key: String(minute).repeat(200_000) }
      await record(store, roomId, roomEvent({ type: 'RoomMetadataSet', data: { roomId, entries } }, minute * 60))
    }
  }
  const db = createReadModelFile(':memory:', roomIndexSchema)
  const indexer = createIndexer(db, { store, file: ':memory:' })
  await indexer.writeBatch(await Array.fromAsync(store.readAll()))
  const after = await store.head()
  for (const roomId of roomIds) {
    await record(store, roomId, roomEvent(ownerChanged(roomId, 'anna', 'ben'), 1))
  }
  const batch = await Array.fromAsync(store.readAll({ after }))
  const { readStream } = store
  return {
    db,
    after,
    batch,
    writeBatch: () => indexer.writeBatch(batch),
    countChangedRooms: () => db.prepare("SELECT count(*) AS count FROM rooms WHERE owner = 'ben'").get().count,
    beforeReadingLastRoom: (run: () => void) => {
      store.readStream = (stream, options) => {
        if (stream === lastStream) {
          run()
        }
        return readStream(stream, options)
      }
    },
  }
}

it('writes the first rooms of a batch before it loads the last, if their histories are large', async () => {
  const { db, batch, writeBatch, countChangedRooms, beforeReadingLastRoom } = await setUp()
  let writtenCount = 0
  beforeReadingLastRoom(() => (writtenCount = countChangedRooms()))

  await writeBatch()

  expect(writtenCount).toBe(16)
  expect([db.isTransaction, countChangedRooms(), readLogCheckpoint(db).position]).toEqual([false, 20, batch.at(-1).position])
})

it('keeps no room of such a batch if the store fails, and applies all of them on the next attempt', async () => {
  const { db, after, writeBatch, countChangedRooms, beforeReadingLastRoom } = await setUp()
  beforeReadingLastRoom(() => {
    throw new Error('unavailable')
  })

  await expect(writeBatch()).rejects.toThrow('unavailable')

  expect([db.isTransaction, countChangedRooms(), readLogCheckpoint(db).position]).toEqual([false, 0, after])
  beforeReadingLastRoom(() => undefined)
  await writeBatch()
  expect(countChangedRooms()).toBe(20)
})
