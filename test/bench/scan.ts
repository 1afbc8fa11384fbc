// Reads every event of a store through its port, as the feed does, and does nothing with them: `scan.ts FILE`.
import { openSqliteEventStore } from '#store/sqlite'
import { answerParent } from './child.js'

const store = await openSqliteEventStore(process.argv[2]!)

answerParent(async () => {
  const begun = performance.now()
  let events = 0
  for await (const _ of store.readAll({ prefixes: ['room-'] })) {
    events += 1
  }
  return { rate: events / ((performance.now() - begun) / 1000) }
})
