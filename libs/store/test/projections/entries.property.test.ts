import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { projectionDefinitions } from '#store/projections'
import { factTypes, getReportedValues, toOwnerTrailEntry, type RecordedFact } from '#room'
import { toHistoryEntry, metadataSet } from '../../../room/test/support/fixtures.js'
import { arbitraryLedgers } from '../../../room/test/support/ledgers.js'
import { createHistoryFact } from './history.js'
import { createProjectionRunner, type ProjectionInputEvent } from './projection-runner.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

const toStoredEvent = ({ id, type, data, metadata }: RecordedFact): ProjectionInputEvent => ({
  id,
  type,
  ...(JSON.parse(JSON.stringify({ data, metadata })) as Pick<ProjectionInputEvent, 'data' | 'metadata'>),
})
const getProjectionSource = (name: string): string => projectionDefinitions.find((definition) => definition.name === name)!.source

describe.each([
  ['room-history', 'roomHistory', 'RoomHistoryEntry', toHistoryEntry],
  ['owner-trail', 'ownerTrail', 'OwnerTrailEntry', toOwnerTrailEntry],
] as const)('the %s projection', (name, category, type, toEntry) => {
  it("emits one entry per room event, in order, to the room's output stream", async () => {
    await fc.assert(
      fc.property(arbitraryLedgers, (facts) => {
        const runner = createProjectionRunner(getProjectionSource(name))
        runner.feed(...facts.map(toStoredEvent))
        const expected = facts.map((fact) => JSON.parse(JSON.stringify({ stream: `${category}-1`, type, data: toEntry(fact) })) as object)
        expect(runner.emitted).toEqual(expected)
      }),
      { numRuns: scaleCaseCount(300) },
    )
  })

  it('emits no entries for events that only record a command request or its outcome', () => {
    const runner = createProjectionRunner(getProjectionSource(name))
    runner.feed(
      createHistoryFact(1, 'RoomUpdateRequested'),
      createHistoryFact(2, 'RequestAccepted'),
      createHistoryFact(3, 'RequestRejected'),
      createHistoryFact(4, 'RequestUnresolved'),
    )
    expect(runner.emitted).toEqual([])
  })

  it('copies the metadata of the source event to the emitted entry', () => {
    const metadata = { operationId: 'op-1', attribution: 'ambiguous', occurredAfter: 'a', claimedAt: 'b' }
    const runner = createProjectionRunner(getProjectionSource(name))
    runner.feed(createHistoryFact(1, 'OwnerChanged', { from: 'ann', to: 'bob' }, metadata))
    expect(runner.emitted[0]!.data).toMatchObject({ ...metadata, from: 'ann', actor: { kind: 'account', id: 'ann' } })
  })
})

it('emits room history entries whose values match getReportedValues for each fact', async () => {
  const manyKeys = Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`key-${index}`, 'x']))
  const unusualFacts = [metadataSet(manyKeys).at(0), metadataSet({ 'half \ud83d': 'line\u2028 \udc00' }).at(1)]
  await fc.assert(
    fc.property(arbitraryLedgers, (ledger) => {
      const facts = [...ledger, ...unusualFacts]
      const runner = createProjectionRunner(getProjectionSource('room-history'))
      runner.feed(...facts.map(toStoredEvent))
      expect(runner.emitted.map(({ data }) => (data as { values: unknown }).values)).toEqual(facts.map(getReportedValues))
    }),
    { numRuns: scaleCaseCount(100) },
  )
})

it('generates every type of fact in libs/room/test/support/ledgers.ts, so that the tests above cover a new one', async () => {
  const facts = (await fc.sample(arbitraryLedgers, { seed: 1, numRuns: 200 })).flat()
  expect(new Set(facts.map(({ type }) => type))).toEqual(new Set(factTypes))
})
