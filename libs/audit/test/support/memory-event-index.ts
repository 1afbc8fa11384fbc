import { createReadModelFile } from '../../../index/src/projectors/derived-file.js'
import { createEventIndexReader } from '../../src/event-index/event-tables.js'
import { readMatchingEvents } from '../../src/event-index/read-events.js'
import { auditTables, createStoredTreeReader, createStoredTreeWriter } from '../../src/log/stored-tree.js'

/** Indexes the given events in memory, without a projector. Later events of the store are found by a scan. */
export const createMemoryEventIndex = (store, streams: readonly string[], events = []) => {
  const db = createReadModelFile(':memory:', auditTables)
  if (events.length > 0) {
    createStoredTreeWriter(db, streams).writeBatch(events)
  }
  const index = { ...createStoredTreeReader(db), ...createEventIndexReader(db) }
  return {
    streams,
    status: () => ({ size: index.size() }),
    indexAt: index.indexAt,
    indexOf: index.indexOf,
    readEvents: (query, options) => readMatchingEvents({ store, streams, read: (run) => run(index) }, [query].flat(), options),
  }
}
