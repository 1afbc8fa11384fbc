import { describe, it } from 'vitest'
import { isFullTestRun, testSeed } from '../../support/runner/random-cases.js'
import { expectWithinLimits } from './limits.js'
import { playStories } from './play.js'
import { listStories } from './stories.js'

const vendors = [...[1_000, -1_000, 20_000, -20_000].map((vendorClockLeadMs) => ({ vendorClockLeadMs })), { listsEveryField: true }]

// The stories of three steps take minutes, so a full run plays them with one vendor, which its seed selects.
const cases = vendors.map((vendor, index) => ({ maxSteps: isFullTestRun && testSeed % vendors.length === index ? 3 : 2, ...vendor }))

describe('every short story', () => {
  it.for(cases)('is right or within a stated limit with %j', { timeout: 1_800_000 }, async ({ maxSteps, ...vendor }) => {
    expectWithinLimits(await playStories(listStories(maxSteps), { engine: 'sqlite', ...vendor }))
  })
})
