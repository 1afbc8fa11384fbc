import { expect, it } from 'vitest'
import { seed, sized } from '../harness/size.js'
import { runStoreFaultScenario } from '../scenarios/store-faults.js'

const { testTimeoutMs, ...size } = sized({
  sample: { actions: 200, faults: 20, testTimeoutMs: 300_000 },
  full: { actions: 2_000, faults: 200, testTimeoutMs: 900_000 },
})

it(
  `the service stores each acknowledged event once and in order despite ${size.faults} random store failures (CHAOS_SEED=${seed})`,
  async () => {
    const { violations, figures, injectedFaults } = await runStoreFaultScenario({ seed, ...size })
    console.log(`store faults, CHAOS_SEED=${seed}:`, figures)
    expect(violations).toEqual([])
    expect(injectedFaults).toBe(size.faults)
  },
  testTimeoutMs,
)
