import { expect, it } from 'vitest'
import { findOwnerAt } from '../../src/index.js'
import { at, created, destroyed, ownerChanged } from '../support/fixtures.js'

const facts = [created('anna').at(1_000), destroyed().at(2_000)]

it('cites the first fact for a time before it', () => {
  expect(findOwnerAt(facts, { at: at(0) })).toEqual({ is: 'unheard', from: at(1_000), created: true, evidence: [facts[0].id] })
})

it('reports a room as destroyed, unless it has changed since', () => {
  const change = ownerChanged('ben', 'carla').at(3_000)

  expect(findOwnerAt(facts, { at: at(4_000) })).toMatchObject({ is: 'destroyed', last: 'anna' })
  expect(findOwnerAt([...facts, change], { at: at(4_000) })).toMatchObject({ is: 'perhaps-back', evidence: [change.id] })
})
