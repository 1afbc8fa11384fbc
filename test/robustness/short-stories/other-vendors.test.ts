import { describe, it } from 'vitest'
import { isFullTestRun, testSeed } from '../../support/runner/random-cases.js'
import { expectRightOrMarked } from './judge.js'
import { playStories } from './on-service.js'
import { listStoriesOfAllModes } from './stories.js'

const variants = [
  ...[1_000, -1_000, 20_000, -20_000].map((vendorClockLeadMs) => ({ vendorClockLeadMs })),
  { listsEveryField: true },
  { deliversLostCallbacks: true },
  { valueCount: 3 },
  { engine: 'eventstoredb', instanceCount: 2 },
]

// The stories of three steps take minutes, so a full run plays them in one variant, which its seed selects.
const cases = variants.map((variant, index) => ({ maxSteps: isFullTestRun && testSeed % variants.length === index ? 3 : 2, ...variant }))

describe('every short story', () => {
  it.for(cases)('is right or marked with %j', { timeout: 3_600_000 }, async ({ maxSteps, valueCount, ...conditions }) => {
    expectRightOrMarked(await playStories(listStoriesOfAllModes(maxSteps, { valueCount }), { engine: 'sqlite', ...conditions }))
  })
})
