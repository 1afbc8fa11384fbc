import { expect, it } from 'vitest'
import { seed, sized } from './harness/size.js'
import { runWebhookKillScenario } from './scenarios/webhooks-killed.js'

const size = sized({
  sample: { events: 200, receivers: 7, kills: 1, timeoutMs: 300_000 },
  full: { events: 20_000, receivers: 20, kills: 10, timeoutMs: 600_000 },
})
/** In megabytes. */
const maxMemoryMb = 600

it(
  `${size.receivers} webhooks, five of them failing, receive every event in order across ${size.kills} crashes (CHAOS_SEED=${seed})`,
  async () => {
    const { violations, figures } = await runWebhookKillScenario({ seed, ...size })
    console.log(`webhooks, CHAOS_SEED=${seed}:`, figures)
    expect(violations).toEqual([])
    expect(figures.events).toBeGreaterThanOrEqual(size.events)
    expect(figures.peakMb).toBeLessThan(maxMemoryMb)
  },
  120_000 + 2 * size.timeoutMs,
)
