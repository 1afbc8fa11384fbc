import { expect, it } from 'vitest'
import { runFuzzScenario } from '../../support/chaos/fuzz/fuzz.js'
import { numberOf, seed, sized } from '../../support/chaos/size.js'

const { quietMs, maxMs, ...size } = sized({
  sample: { requests: 2_000, quietMs: 500, maxMs: 300_000 },
  full: { requests: 100_000, quietMs: 3_000, maxMs: 1_800_000 },
})
const requests = numberOf('FUZZ_REQUESTS', size.requests)

it(
  `the service handles ${requests} fuzzed requests without an internal error and stores only those it acknowledged (CHAOS_SEED=${seed})`,
  async () => {
    const { violations, figures, grownMb } = await runFuzzScenario({ seed, requests, warmUp: requests / 2, quietMs })
    console.log(`fuzz, CHAOS_SEED=${seed}:`, JSON.stringify(figures))
    expect(violations).toEqual([])
    expect(grownMb).toBeLessThan(50)
  },
  maxMs,
)
