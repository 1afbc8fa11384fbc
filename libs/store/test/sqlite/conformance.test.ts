import { join } from 'node:path'
import { describeEventStoreConformance } from '../port/conformance.js'
import { openSqliteEventStore } from '../../src/sqlite/index.js'
import { removeDirectory, createTemporaryDirectory } from './temporary-directory.js'

describeEventStoreConformance('SQLite', async () => {
  const directory = createTemporaryDirectory()
  const path = join(directory, 'made', 'on the way', 'store.db')
  let store = await openSqliteEventStore(path)
  return {
    store,
    reopen: async () => {
      await store.close()
      return (store = await openSqliteEventStore({ path }))
    },
    close: async () => {
      await store.close()
      removeDirectory(directory)
    },
  }
})
