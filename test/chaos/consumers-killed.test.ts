import { expect, it } from 'vitest'
import { runConsumerKillScenario } from './scenarios/consumers-killed.js'
import { numberFromEnv, seed } from './harness/size.js'
import { isFullTestRun } from '../support/runner/random-cases.js'

const kills = numberFromEnv('CONSUMER_KILLS', isFullTestRun ? 3 : 2)

it(
  `a named consumer receives every event in order and at least once while instances are killed (CHAOS_SEED=${seed})`,
  async () => {
    const { violations, figures } = await runConsumerKillScenario({ seed, kills })
    console.log(`a named consumer, CHAOS_SEED=${seed}:`, figures)
    expect(violations).toEqual([])
    expect(figures.events).toBeGreaterThan(2 * kills)
    expect(figures.acknowledged).toBeGreaterThan(kills)
  },
  300_000 + kills * 10_000,
)
