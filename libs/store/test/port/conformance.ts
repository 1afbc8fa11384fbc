import { afterAll, beforeAll, describe } from 'vitest'
import type { EventStore } from '../../src/index.js'
import { describeAppendConformance } from './conformance-append.js'
import { describeReadConformance } from './conformance-read.js'
import { describeRetryConformance } from './conformance-retry.js'
import { describeFollowConformance } from './conformance-follow.js'
import { describeDurabilityConformance } from './conformance-durability.js'
import type { StoreUnderTest } from '../support/store-fixture.js'

/**
 * Defines the tests that every event store must pass. They rely only on the port: the log may contain other events, positions may have
 * gaps, and the tests share one store.
 */
export const describeEventStoreConformance = (name: string, makeStore: () => Promise<StoreUnderTest>): void => {
  describe(`${name} as an event store`, () => {
    let storeUnderTest: StoreUnderTest
    beforeAll(async () => {
      storeUnderTest = await makeStore()
    })
    afterAll(() => storeUnderTest?.close())
    const store = (): EventStore => storeUnderTest.store

    describeAppendConformance(store)
    describeRetryConformance(store)
    describeReadConformance(store)
    describeFollowConformance(store)
    describeDurabilityConformance(makeStore)
  })
}
