import { expect, it } from 'vitest'
import { describeResults, expectRightOrMarked } from './judge.js'
import { playStories } from './on-service.js'
import { listStories } from './stories.js'

const cases = [
  { mode: 'one fault', count: 1_844 },
  { mode: 'outage', count: 366 },
  { mode: 'ignored command', count: 267 },
] as const

it.for(cases)('has the known result in every story of up to three steps: $mode', { timeout: 1_800_000 }, async ({ mode, count }) => {
  const played = await playStories(listStories(3, { mode }), { engine: 'sqlite' })

  expect(played).toHaveLength(count)
  await expect(`${describeResults(played).join('\n')}\n`).toMatchFileSnapshot(`results/${mode.replace(' ', '-')}.txt`)
  expectRightOrMarked(played)
})
