import { expect, it } from 'vitest'
import { runFeedFanOutScenario } from '../scenarios/feed-fan-out.js'

it('the feed delivers every callback to 100 subscribers in ledger order', async () => {
  const { violations, figures } = await runFeedFanOutScenario({ subscribers: 100, rate: 50, seconds: 2, rounds: 1, warmSeconds: 1 })
  console.log('feed, fan-out:', JSON.stringify(figures))
  expect(violations).toEqual([])
}, 900_000)
