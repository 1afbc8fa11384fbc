import { it } from 'vitest'
import { expectTrueOrMarked } from '../robustness/short-stories/dense-judge.js'
import { listDenseStories, sampleStories, vendorVariants } from '../robustness/short-stories/dense-stories.js'
import { playInProcess } from '../robustness/short-stories/in-process.js'

// `test/robustness/short-stories` plays all of the stories, and a sample on the real service.
it.for(vendorVariants)('keeps a true or marked record in dense stories with %j', { timeout: 900_000 }, async (conditions) => {
  const seed = vendorVariants.indexOf(conditions)

  await expectTrueOrMarked(playInProcess(sampleStories(listDenseStories(3, 1), 600, seed), conditions))
})
