// defects.test.ts runs this script as a child process, which must exit by itself once the store is closed.
import { openEsdbStoreWithoutProjections } from '../../../src/eventstoredb/index.js'
import { flattenBatches } from '../../support/store-fixture.js'

const store = await openEsdbStoreWithoutProjections({ connectionString: process.argv[2]! })
await store.append('room-1', [{ id: crypto.randomUUID(), type: 'T', data: {}, metadata: {} }], 'any')
for await (const item of flattenBatches(store.follow())) {
  if ('caughtUp' in item) {
    break
  }
}
const subscription = flattenBatches(store.follow())[Symbol.asyncIterator]()
await subscription.next()
await store.close()
console.log('closed')
