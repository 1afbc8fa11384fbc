// Baseline: `scan.ts FILE` reads every event through the store interface, as the feed does, and discards it.
import { openSqliteEventStore } from '#store/sqlite'
import { serveParentRequests } from './child.js'

const store = await openSqliteEventStore(process.argv[2]!)

serveParentRequests(async () => {
  const startedAt = performance.now()
  let eventCount = 0
  for await (const _ of store.readAll({ prefixes: ['room-'] })) {
    eventCount += 1
  }
  return { rate: eventCount / ((performance.now() - startedAt) / 1000) }
})
