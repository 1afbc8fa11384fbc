import { expect, it } from 'vitest'
import { runFeedReconnectScenario } from './scenarios/feed-reconnect.js'
import { seed, sized } from './harness/size.js'

const { testTimeoutMs, ...size } = sized({
  sample: { reconnects: 8, restarts: 2, maxUptimeMs: 2_500, testTimeoutMs: 1_200_000 },
  full: { reconnects: 200, restarts: 10, maxUptimeMs: 8_000, testTimeoutMs: 1_800_000 },
})

it(
  `each feed reader gets every event once and in order across ${size.restarts} restarts and ${size.reconnects} reconnects (CHAOS_SEED=${seed})`,
  async () => {
    const { violations, figures } = await runFeedReconnectScenario({ seed, ...size })
    console.log(`feed reconnect, CHAOS_SEED=${seed}:`, JSON.stringify(figures))
    expect(violations).toEqual([])
  },
  testTimeoutMs,
)
