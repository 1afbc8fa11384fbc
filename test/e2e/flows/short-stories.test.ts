import { globSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { describeResults } from '../../robustness/short-stories/judge.js'
import { playStories } from '../../robustness/short-stories/on-service.js'
import { describeStory, listStoriesOfAllModes } from '../../robustness/short-stories/stories.js'
import { engineUnderTest } from '../../support/service/test-store.js'

// Time is simulated. `test/robustness/short-stories` has the longer stories, and updates the results.
it('has the known result in every story of up to two steps', { timeout: 900_000 }, async () => {
  const stories = listStoriesOfAllModes(2)
  const names = new Set(stories.map(describeStory))
  const knownResults = globSync('test/robustness/short-stories/results/*').flatMap((file) => readFileSync(file, 'utf8').split('\n'))

  const played = await playStories(stories, { engine: engineUnderTest })

  expect(describeResults(played).toSorted()).toEqual(knownResults.filter((line) => names.has(line.split(' | ')[0])).toSorted())
})
