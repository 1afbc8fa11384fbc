import { expect, it } from 'vitest'
import { runCrashScenario } from '../scenarios/crash.js'
import { numberFromEnv, seed, sized } from '../harness/size.js'

const { maxUptimeMs, testTimeoutMs, ...size } = sized({
  sample: { kills: 3, maxUptimeMs: 1_000, testTimeoutMs: 600_000 },
  full: { kills: 50, maxUptimeMs: 3_000, testTimeoutMs: 1_800_000 },
})
const kills = numberFromEnv('CRASH_KILLS', size.kills)

it(
  `the ledger contains each acknowledged event once and matches the vendor after ${kills} crashes under load (CHAOS_SEED=${seed})`,
  async () => {
    const { violations, figures } = await runCrashScenario({ seed, kills, maxUptimeMs })
    console.log(`crash, CHAOS_SEED=${seed}:`, JSON.stringify(figures))
    expect(violations).toEqual([])
  },
  testTimeoutMs,
)
