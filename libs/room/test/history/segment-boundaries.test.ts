import { expect, it } from 'vitest'
import { createFirstSnapshot, foldRoom, getRoomStateAsOf, initialLifecycle, splitIntoSegments } from '../../src/index.js'
import { at, created, observed, updated } from '../support/fixtures.js'

it.for([0, 1])("keeps the doubt after a destroy's OK if a read sees the room %i ms later", (delayMs) => {
  const facts = [
    created('anna').at(0),
    observed(false).at(100_000, { source: 'reconciliation', timeSource: 'received' }),
    observed(true, 'anna').at(100_000 + delayMs),
    ...[200_000, 300_000, 400_000].map((time) => updated({ roomName: `${time}` }).at(time)),
  ].map((event, revision) => ({ ...event, revision }))

  const { segments } = splitIntoSegments({ snapshot: createFirstSnapshot(initialLifecycle), facts, calls: [] }, 1)

  const doubt = { field: 'status', after: at(100_000), by: at(delayMs === 0 ? 200_000 : 100_001) }
  expect(segments.flatMap(({ uncertainPeriods }) => uncertainPeriods)).toMatchObject([doubt])
  expect(getRoomStateAsOf(foldRoom(facts), { at: at(150_000) }).uncertain).toMatchObject(delayMs === 0 ? [doubt] : [])
})
