import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { runInstanceKillScenario, runSharedKeyScenario } from '../scenarios/two-instances.js'
import { realServerUrl } from '../../support/service/test-store.js'
import { startDouble, type Double } from '../../double/index.js'
import { seed } from '../harness/size.js'

describe(`a pair of service instances that share a store (CHAOS_SEED=${seed})`, () => {
  let double: Double | undefined
  let eventStoreUrl: string
  beforeAll(async () => {
    if (realServerUrl === undefined) {
      double = await startDouble()
    }
    eventStoreUrl = realServerUrl ?? double!.url
  })
  afterAll(() => double?.close())

  it('completes every operation exactly once when one instance is killed under load', async () => {
    const { violations, figures } = await runInstanceKillScenario({ eventStoreUrl, seed, actions: 300 })
    console.log(`two instances, CHAOS_SEED=${seed}:`, figures)
    expect(violations).toEqual([])
    expect(figures['connection failures']).toBeGreaterThan(0)
  })

  it('creates one operation and calls the vendor once when both instances receive the same idempotency key concurrently', async () => {
    expect(await runSharedKeyScenario({ eventStoreUrl, keys: 30 })).toEqual([])
  })
})
