import { expect, it } from 'vitest'
import { feedNeverReads } from '../../support/chaos/feed-never-reads.js'
import { sized } from '../../support/chaos/size.js'

// The ledger is three times the bound as text: some of it fits into the network's buffers.
const { maxMb, maxMs, ...size } = sized({
  sample: { events: 20_000, still: 20, phaseMs: 2_000, untilDropped: false, maxMb: 5, maxMs: 400_000 },
  full: { events: 50_000, still: 50, phaseMs: 10_000, untilDropped: true, maxMb: 2, maxMs: 600_000 },
})

it(
  `given ${size.still} subscribers that never read, then each costs less than ${maxMb} MB, and others miss nothing`,
  async () => {
    const { violations, figures, eachMb, droppedAfter, p99 } = await feedNeverReads({ ...size })
    console.log('feed, never read:', JSON.stringify(figures))
    expect(violations).toEqual([])
    expect(eachMb).toBeLessThan(maxMb)
    if (!size.untilDropped) {
      return
    }
    // Half a minute after the network took the last of it.
    expect(droppedAfter.first).toBeGreaterThan(29_000)
    expect(droppedAfter.last).toBeLessThan(75_000)
    expect(p99).toBeLessThan(1_000)
  },
  maxMs,
)
