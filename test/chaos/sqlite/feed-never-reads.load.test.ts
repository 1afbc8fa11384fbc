import { expect, it } from 'vitest'
import { runStalledSubscriberScenario } from '../../support/chaos/feed-never-reads.js'
import { sized } from '../../support/chaos/size.js'

// The ledger's JSON is three times the memory limit, because socket buffers absorb part of it.
const { maxMb, maxMs, ...size } = sized({
  sample: { events: 20_000, still: 20, phaseMs: 2_000, untilDropped: false, maxMb: 5, maxMs: 400_000 },
  full: { events: 50_000, still: 50, phaseMs: 10_000, untilDropped: true, maxMb: 2, maxMs: 600_000 },
})

it(
  `the feed uses less than ${maxMb} MB for each of ${size.still} subscribers that never read, and keeps serving the others`,
  async () => {
    const { violations, figures, eachMb, droppedAfter, p99 } = await runStalledSubscriberScenario({ ...size })
    console.log('feed, never read:', JSON.stringify(figures))
    expect(violations).toEqual([])
    expect(eachMb).toBeLessThan(maxMb)
    if (!size.untilDropped) {
      return
    }
    // A subscriber is disconnected 30 seconds after its socket last accepted data.
    expect(droppedAfter.first).toBeGreaterThan(29_000)
    expect(droppedAfter.last).toBeLessThan(75_000)
    expect(p99).toBeLessThan(1_000)
  },
  maxMs,
)
