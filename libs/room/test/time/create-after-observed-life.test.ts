import { expect, it } from 'vitest'
import { foldRoom } from '../../src/index.js'
import { at, created, destroyed, observed } from '../support/fixtures.js'

it.each([
  { room: 'an unknown room', earlierFacts: [], life: 2 },
  { room: 'a destroyed room', earlierFacts: [created('anna').at(0), destroyed().at(10_000)], life: 3 },
])('puts a rounded create after the destroy of its second, if only a read has shown that $room was open', ({ earlierFacts, life }) => {
  const facts = [
    ...earlierFacts,
    observed(true, 'ben').at(100_000, { source: 'reconciliation', timeSource: 'observed', window: { after: at(98_500), by: at(101_500) } }),
    destroyed().at(200_300),
    created('carla').at(200_000, { timeSource: 'createTime' }),
  ]

  expect(foldRoom(facts).life).toMatchObject({ life, status: 'active', owner: 'carla' })
})
