import { expect, it } from 'vitest'
import { expectRightOrMarked } from './judge.js'
import { playStories } from './on-service.js'
import { listStories } from './stories.js'

const hasLostReopening = (story) => story.slice(0, -1).some(({ kind, fault }) => kind === 'open' && fault)
const isAboutLives = (story) => story.every(({ kind }, index) => kind === 'end' || kind === 'open' || (index > 1 && kind === 'transfer'))

it.for(['sqlite', 'eventstoredb'] as const)(
  'is right or marked after a lost reopening, in four steps on %s',
  { timeout: 1_800_000 },
  async (engine) => {
    const stories = listStories(4, { mode: 'outage' }).filter(
      (story) => story.length === 4 && hasLostReopening(story) && isAboutLives(story),
    )

    expect(stories.length).toBeGreaterThan(50)
    expectRightOrMarked(await playStories(stories, { engine }))
  },
)
