import { it } from 'vitest'
import { isFullTestRun } from '../../support/runner/random-cases.js'
import { expectTrueOrMarked } from './dense-judge.js'
import { listDenseStories, sampleStories, vendorVariants } from './dense-stories.js'
import { playInProcess } from './in-process.js'
import { playOnNewLedger } from './on-service.js'

const stories = listDenseStories(3, 1)

it.for(vendorVariants)(
  'is true or marked in the dense stories of up to three steps with %j',
  { timeout: 3_600_000 },
  async (conditions) => {
    await expectTrueOrMarked(playInProcess(isFullTestRun ? stories : sampleStories(stories, 500, 10), conditions))
  },
)

it.for([{ engine: 'sqlite' }, { engine: 'eventstoredb', instanceCount: 2 }])(
  'is true or marked in a sample of them on the real service with %j',
  { timeout: 1_800_000 },
  async (conditions) => {
    // Many failed reads at once would open the circuit breaker for all rooms.
    const sample = sampleStories(stories, isFullTestRun ? 400 : 100, 20).filter((story) => !story.some(({ fault }) => fault?.breaksReads))

    await expectTrueOrMarked(await playOnNewLedger(sample, conditions))
  },
)
