import { expect, it } from 'vitest'
import { runFeedReconnectScenario } from '../support/chaos/feed-reconnect.js'
import { seed, sized } from '../support/chaos/size.js'

const { maxMs, ...size } = sized({
  sample: { reconnects: 8, restarts: 2, livesMs: 2_500, maxMs: 300_000 },
  full: { reconnects: 200, restarts: 10, livesMs: 8_000, maxMs: 600_000 },
})

it(
  `each feed reader gets every event once and in order across ${size.restarts} restarts and ${size.reconnects} reconnects (CHAOS_SEED=${seed})`,
  async () => {
    const { violations, figures } = await runFeedReconnectScenario({ seed, ...size })
    console.log(`feed reconnect, CHAOS_SEED=${seed}:`, JSON.stringify(figures))
    expect(violations).toEqual([])
  },
  maxMs,
)
