import { describeEventStoreConformance } from '../port/conformance.js'
import { createMemoryStore } from './memory-store.js'

describeEventStoreConformance('the in-memory test store', async () => {
  const store = createMemoryStore()
  return { store, close: () => store.close() }
})
