import { expect, it } from 'vitest'
import { runCrashScenario } from '../../support/chaos/crash.js'
import { numberOf, seed, sized } from '../../support/chaos/size.js'

const { livesMs, maxMs, ...size } = sized({
  sample: { kills: 3, livesMs: 1_000, maxMs: 300_000 },
  full: { kills: 50, livesMs: 3_000, maxMs: 1_800_000 },
})
const kills = numberOf('CRASH_KILLS', size.kills)

it(
  `the ledger has each acknowledged event once and matches the vendor's state after ${kills} crashes under load (CHAOS_SEED=${seed})`,
  async () => {
    const { violations, figures } = await runCrashScenario({ seed, kills, livesMs })
    console.log(`crash, CHAOS_SEED=${seed}:`, JSON.stringify(figures))
    expect(violations).toEqual([])
  },
  maxMs,
)
