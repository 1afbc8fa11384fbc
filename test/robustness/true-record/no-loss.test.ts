import { describe, expect, it } from 'vitest'
import { chooseSeeds } from '../seeds.js'
import { clock } from '../simulation/clock.js'
import { deploy, getConditions, getConditionsWithBadDate } from './deployment.js'
import { expectTrueRecord } from './expect-true-record.js'
import { playStory } from './story.js'

describe('the record, while no callback is lost', () => {
  it.for(chooseSeeds('2-8,14,20,26').map((seed) => getConditions(seed)))('equals the truth with %j', async (conditions) => {
    await using deployment = await deploy(conditions)
    await playStory(deployment)
    await expectTrueRecord(deployment)
  })

  it.for(chooseSeeds('0-2').map((seed) => getConditions(seed, { wrongNotFoundShare: 0.04 })))(
    'equals the truth despite single wrong "not found" responses, with %j',
    async (conditions) => {
      await using deployment = await deploy(conditions)
      // With fewer rooms, the next scan would correct a wrong read within its grace period.
      await playStory(deployment, 50)
      expect(deployment.vendor.reads.some(({ isWrong }) => isWrong)).toBe(true)
      await expectTrueRecord(deployment)
    },
  )

  it.for(chooseSeeds('0-4,6,13').map((seed) => getConditionsWithBadDate(seed)))(
    'equals the truth despite a wrong or cached Date, with %j',
    async (conditions) => {
      await using deployment = await deploy(conditions)
      await playStory(deployment)
      await expectTrueRecord(deployment)
    },
  )

  it.for([2, 3, 10].map((seed) => getConditions(seed)))(
    'equals the truth if the clock is corrected midway, with %j',
    async (conditions) => {
      await using deployment = await deploy(conditions)
      await Promise.all([playStory(deployment), clock.sleep(45_000).then(() => deployment.instances[0].setClockError(0))])
      await expectTrueRecord(deployment)
    },
  )

  // These vendors send `Date`. Without it, a restarted service assumes that the clocks agree until its first callback.
  it.for([0, 3].map((seed) => getConditions(seed)))('equals the truth if the service restarts twice, with %j', async (conditions) => {
    await using deployment = await deploy(conditions)
    const [instance] = deployment.instances
    const restart = async (afterMs: number) => {
      await clock.sleep(afterMs)
      await instance.stop()
      await instance.start('serving', conditions.clockErrorsMs[0])
    }
    await Promise.all([playStory(deployment), restart(30_000), restart(70_000)])
    await expectTrueRecord(deployment)
  })

  it.for([
    getConditions(0, { engine: 'eventstoredb', clockErrorsMs: [25_000, -25_000] }),
    getConditions(22, { engine: 'eventstoredb', clockErrorsMs: [0, 10_000] }),
  ])('equals the truth on two instances with %j', async (conditions) => {
    await using deployment = await deploy(conditions)
    await playStory(deployment)
    await expectTrueRecord(deployment)
  })
})
