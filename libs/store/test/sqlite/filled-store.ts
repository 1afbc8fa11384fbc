import { join } from 'node:path'
import { openSqliteEventStore, type SqliteEventStoreOptions } from '../../src/sqlite/index.js'
import { appendOk, numberedEvents } from '../support/store-fixture.js'
import { createDirectoryForTest } from './temporary-directory.js'

const streams = ['room-1', 'room-2'] as const

/** Creates a closed store with two streams of 20 events each, and returns its path. */
export const createFilledStore = async (options: Partial<SqliteEventStoreOptions> = {}) => {
  const path = join(createDirectoryForTest(), 'store.db')
  const store = await openSqliteEventStore({ path, ...options })
  for (const stream of streams) {
    await appendOk(store, stream, numberedEvents(20))
  }
  await store.close()
  return path
}
