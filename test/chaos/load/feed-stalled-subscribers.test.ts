import { expect, it } from 'vitest'
import { runStalledSubscriberScenario } from '../scenarios/feed-stalled-subscribers.js'
import { sized } from '../harness/size.js'

// The ledger's JSON is three times the memory limit, because socket buffers absorb part of it.
const { maxMb, testTimeoutMs, ...size } = sized({
  sample: { events: 20_000, stalledSubscribers: 20, phaseMs: 2_000, waitForDisconnect: false, maxMb: 5, testTimeoutMs: 900_000 },
  full: { events: 50_000, stalledSubscribers: 50, phaseMs: 10_000, waitForDisconnect: true, maxMb: 2, testTimeoutMs: 1_200_000 },
})

it(
  `the feed uses less than ${maxMb} MB for each of ${size.stalledSubscribers} subscribers that never read, and keeps serving the others`,
  async () => {
    const { violations, figures, mbPerSubscriber, disconnectedAfterMs, p99 } = await runStalledSubscriberScenario({ ...size })
    console.log('feed, stalled subscribers:', JSON.stringify(figures))
    expect(violations).toEqual([])
    expect(mbPerSubscriber).toBeLessThan(maxMb)
    if (!size.waitForDisconnect) {
      return
    }
    // A subscriber is disconnected 30 seconds after its socket last accepted data.
    expect(disconnectedAfterMs.first).toBeGreaterThan(29_000)
    expect(disconnectedAfterMs.last).toBeLessThan(75_000)
    expect(p99).toBeLessThan(1_000)
  },
  testTimeoutMs,
)
