import { expect, it } from 'vitest'
import { describeResults } from './judge.js'
import { expectWithinLimits } from './limits.js'
import { playStories } from './play.js'
import { listStories } from './stories.js'

it('has the known result in every story of up to three steps', { timeout: 1_800_000 }, async () => {
  const played = await playStories(listStories(3), { engine: 'sqlite' })

  expect(played).toHaveLength(1_844)
  await expect(`${describeResults(played).join('\n')}\n`).toMatchFileSnapshot('results.txt')
  expectWithinLimits(played)
})
