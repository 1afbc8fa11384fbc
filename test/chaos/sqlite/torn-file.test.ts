import { expect, it } from 'vitest'
import { numberFromEnv, seed, sized } from '../harness/size.js'
import { runTornFileScenario } from '../scenarios/torn-file.js'

const { wholeServiceEvery, testTimeoutMs, ...size } = sized({
  sample: { copies: 100, wholeServiceEvery: 20, testTimeoutMs: 300_000 },
  full: { copies: 1_000, wholeServiceEvery: 10, testTimeoutMs: 900_000 },
})
const copies = numberFromEnv('TORN_FILE_PLACES', size.copies)

it(
  `a ledger file that is truncated or altered at ${copies} offsets is never opened with corrupt data (CHAOS_SEED=${seed})`,
  async () => {
    const { figures, violations, rejectionMessages } = await runTornFileScenario({ seed, copies, wholeServiceEvery })
    console.log(`torn file, ${copies} copies, CHAOS_SEED=${seed}:`, figures, `\n${rejectionMessages.join('\n')}`)
    expect(violations).toEqual([])
    expect(figures.rejected).toBeGreaterThan(20)
    expect(figures.openedByService).toBeGreaterThanOrEqual(Math.min(100, copies / wholeServiceEvery))
  },
  testTimeoutMs,
)
