import { expect, it } from 'vitest'
import { runForwardingKillScenario } from './scenarios/forwards-killed.js'
import { numberFromEnv, seed, sized } from './harness/size.js'

const callbacks = numberFromEnv('FORWARDED_CALLBACKS', sized({ sample: 200, full: 2_000 }))
const kills = sized({ sample: 1, full: 10 })

it(
  `the service forwards each room's callbacks in order despite backend failures and killed instances (CHAOS_SEED=${seed})`,
  async () => {
    const { violations, figures } = await runForwardingKillScenario({ seed, callbacks, kills })
    console.log(`forwarded callbacks, CHAOS_SEED=${seed}:`, figures)
    expect(violations).toEqual([])
    expect(figures.recorded).toBe(callbacks)
  },
  720_000 + kills * 20_000,
)
