import { afterEach } from 'vitest'
import type { EventStore } from '#store'
import { startDouble, type Double, type DoubleOptions } from '../../../../test/double/index.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'
import { openEsdbStoreWithoutProjections, type EsdbEventStoreOptions } from '../../src/eventstoredb/index.js'

/** Starts protocol doubles and opens stores on them. All of them are closed after each test. */
export const useEsdbDoubles = () => {
  const resources: { close(): Promise<void> }[] = []
  afterEach(async () => {
    for (const resource of resources.splice(0).toReversed()) {
      await resource.close()
    }
  })
  return {
    async start(options?: DoubleOptions): Promise<Double> {
      const double = await startDouble(options)
      resources.push(double)
      return double
    },
    async openStore(double: { readonly url: string }, options: Partial<EsdbEventStoreOptions> = {}): Promise<EventStore> {
      const store = withRawView(await openEsdbStoreWithoutProjections({ connectionString: double.url, ...options }))
      resources.push(store)
      return store
    },
  }
}
