import { describe } from 'vitest'
import { openEsdbStoreWithoutProjections } from '../../src/eventstoredb/index.js'
import { describeEventStoreConformance } from '../port/conformance.js'
import { esdbTestServers } from './test-servers.js'

describe.each(esdbTestServers)('on $name', (engine) => {
  const server = engine.use()
  const open = () => openEsdbStoreWithoutProjections({ connectionString: server.url, prefix: 'prod' })
  describeEventStoreConformance('EventStoreDB with a prefix', async () => {
    let store = await open()
    return { store, reopen: async () => (store = await store.close().then(open)), close: () => store.close() }
  })
})
