import { it } from 'vitest'
import { deploy, getConditions } from '../../robustness/true-record/deployment.js'
import { expectTrueRecord } from '../../robustness/true-record/expect-true-record.js'
import { playStory } from '../../robustness/true-record/story.js'
import { engineUnderTest } from '../../support/service/test-store.js'

// Time is simulated. `test/robustness/true-record` has the other seeds.
it("records the truth despite the vendor's own clock, slow callbacks, and reads that lag", async () => {
  await using deployment = await deploy(getConditions(engineUnderTest === 'sqlite' ? 0 : 1, { engine: engineUnderTest }))
  await playStory(deployment)
  await expectTrueRecord(deployment)
})
