import { describeEventStoreConformance } from './conformance.js'
import { createMemoryStore } from './memory-store.js'

describeEventStoreConformance('the memory store of the tests', async () => {
  const store = createMemoryStore()
  return { store, close: () => store.close() }
})
