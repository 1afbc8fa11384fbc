import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { oneOfTwoKilled, sameKeyToBoth } from '../../support/chaos/two-instances.js'
import { realServer } from '../../support/test-store.js'
import { startDouble, type Double } from '../../double/index.js'
import { seed } from '../../support/chaos/size.js'

describe(`two instances of the service on one store (CHAOS_SEED=${seed})`, () => {
  let double: Double | undefined
  let eventStoreUrl: string
  beforeAll(async () => {
    if (realServer === undefined) {
      double = await startDouble()
    }
    eventStoreUrl = realServer ?? double!.url
  })
  afterAll(() => double?.close())

  it('given load on both, when one is killed, then the other ends every operation, and nothing is lost or done twice', async () => {
    const { violations, figures } = await oneOfTwoKilled({ eventStoreUrl, seed, actions: 300 })
    console.log(`two instances, CHAOS_SEED=${seed}:`, figures)
    expect(violations).toEqual([])
    expect(figures['lines cut']).toBeGreaterThan(0)
  })

  it('given the same key, when both get it at once, then it is one operation and one call of the vendor', async () => {
    expect(await sameKeyToBoth({ eventStoreUrl, keys: 30 })).toEqual([])
  })
})
