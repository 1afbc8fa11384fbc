import { join } from 'node:path'
import { openSqliteEventStore, type SqliteEventStoreOptions } from '../../src/sqlite/index.js'
import { appendOk, eventsUpTo } from '../store-fixture.js'
import { directoryForTest } from './temporary-directory.js'

const streams = ['room-1', 'room-2'] as const

/** A closed store with 20 events in each of two streams. @returns its path */
export const filledStore = async (options: Partial<SqliteEventStoreOptions> = {}) => {
  const path = join(directoryForTest(), 'store.db')
  const store = await openSqliteEventStore({ path, ...options })
  for (const stream of streams) await appendOk(store, stream, eventsUpTo(20))
  await store.close()
  return path
}
