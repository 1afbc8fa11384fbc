import { expect, it } from 'vitest'
import { runFuzzScenario } from '../scenarios/fuzz/fuzz.js'
import { numberFromEnv, seed, sized } from '../harness/size.js'

const { idleMs, testTimeoutMs, ...size } = sized({
  sample: { requests: 2_000, idleMs: 500, testTimeoutMs: 300_000 },
  full: { requests: 100_000, idleMs: 3_000, testTimeoutMs: 1_800_000 },
})
const requests = numberFromEnv('FUZZ_REQUESTS', size.requests)

it(
  `the service handles ${requests} fuzzed requests without an internal error and stores only those it acknowledged (CHAOS_SEED=${seed})`,
  async () => {
    const { violations, figures, memoryGrowthMb } = await runFuzzScenario({ seed, requests, warmUp: requests / 2, idleMs })
    console.log(`fuzz, CHAOS_SEED=${seed}:`, JSON.stringify(figures))
    expect(violations).toEqual([])
    expect(memoryGrowthMb).toBeLessThan(50)
  },
  testTimeoutMs,
)
