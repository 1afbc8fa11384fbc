import { afterAll, beforeAll, describe } from 'vitest'
import type { EventStore } from '../src/index.js'
import { describeAppendConformance } from './conformance-append.js'
import { describeReadConformance } from './conformance-read.js'
import { describeRetryConformance } from './conformance-retry.js'
import { describeFollowConformance } from './conformance-follow.js'
import { describeDurabilityConformance } from './conformance-durability.js'
import type { StoreUnderTest } from './store-fixture.js'

/**
 * What every event store must do. It asks for nothing but the port: other events may stand in the log,
 * positions may have holes, and all tests share one store.
 */
export const describeEventStoreConformance = (name: string, makeStore: () => Promise<StoreUnderTest>): void => {
  describe(`${name} as an event store`, () => {
    let made: StoreUnderTest
    beforeAll(async () => {
      made = await makeStore()
    })
    afterAll(() => made?.close())
    const store = (): EventStore => made.store

    describeAppendConformance(store)
    describeRetryConformance(store)
    describeReadConformance(store)
    describeFollowConformance(store)
    describeDurabilityConformance(makeStore)
  })
}
