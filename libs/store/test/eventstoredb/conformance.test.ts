import { describe } from 'vitest'
import { describeEventStoreConformance } from '../port/conformance.js'
import { openEsdbStoreWithoutProjections } from '../../src/eventstoredb/index.js'
import { esdbTestServers, logTestedServers } from './test-servers.js'
import { describeConnectionDrops } from './connection-drops.js'

logTestedServers('EventStoreDB conformance')

describe.each(esdbTestServers)('on $name', (engine) => {
  const server = engine.use()
  describeEventStoreConformance(`EventStoreDB (${engine.name})`, async () => {
    let store = await openEsdbStoreWithoutProjections({ connectionString: server.url })
    return {
      store,
      reopen: async () => {
        await store.close()
        return (store = await openEsdbStoreWithoutProjections({ connectionString: server.url }))
      },
      close: () => store.close(),
    }
  })
  describeConnectionDrops(server)
})
