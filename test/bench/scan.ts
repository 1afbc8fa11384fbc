// Baseline: `scan.ts FILE` reads every event through the store interface, as the feed does, and discards it.
import { openSqliteEventStore } from '#store/sqlite'
import { serveParentRequests } from './child.js'

const store = await openSqliteEventStore(process.argv[2]!)

serveParentRequests(async () => {
  const begun = performance.now()
  let events = 0
  for await (const _ of store.readAll({ prefixes: ['room-'] })) {
    events += 1
  }
  return { rate: events / ((performance.now() - begun) / 1000) }
})
