import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { buildBroadcasts, foldRoom } from '../../src/index.js'
import { accepted, at, created, destroyed, observed, recorded, requested } from '../support/fixtures.js'
import { withStatistics } from '../support/ledgers.js'
import { arbitraryLongRooms } from '../support/recorded-rooms.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

const buildRows = (events) => buildBroadcasts('r', foldRoom(events.map((event, revision) => ({ ...event, revision }))))
const rejection = { type: 'RequestRejected', data: { operationId: 'end', vendor: { errorCode: 0 }, cause: 'accepted-but-not-done' } }

it.each([
  ['a check rejects it', recorded(rejection, { source: 'command', occurredAt: at(40_000), recordedAt: at(40_000) })],
  ['its callback ends the next broadcast', destroyed().at(13_000, { operationId: 'end', recordedAt: at(40_000) })],
])('advances recordedAt when a broadcast loses its destroy command because %s', (_, lastEvent) => {
  const events = [
    created('anna').at(0),
    requested('RoomDestructionRequested', 'end', {}, 10_000),
    accepted('end', 10_100),
    created('ben').at(12_000),
  ]

  expect(buildRows(events)[0]).toMatchObject({ ending: { kind: 'command' }, recordedAt: at(12_000) })
  expect(buildRows([...events, lastEvent])[0]).toMatchObject({ ending: { kind: 'unknown' }, recordedAt: at(40_000) })
})

it("gives a destroy's statistics to no broadcast before the one that its OK has revealed", () => {
  const rows = buildRows([
    created('anna').at(0),
    destroyed().at(2_000),
    requested('RoomDestructionRequested', 'end', {}, 60_000),
    accepted('end', 60_100, { totalViewers: 7 }),
    created('carla').at(70_000),
    observed(true).at(58_500, { source: 'reconciliation', timeSource: 'received', recordedAt: at(90_000) }),
  ])

  expect(rows.slice(0, 2)).toMatchObject([{ statistics: null }, { ending: { kind: 'command' } }])
})

it("advances recordedAt whenever an event changes a broadcast's ending or statistics", async () => {
  const toDestroyEvent = (event, index) => {
    const { type, data, metadata } = event
    return {
      ...event,
      // Distinct times show which event has advanced `recordedAt`.
      metadata: { ...metadata, recordedAt: new Date(Date.parse(metadata.recordedAt) + index).toISOString() },
      ...(type === 'OwnerChangeRequested' && { type: 'RoomDestructionRequested', data: { ...data, parameters: {} } }),
      ...(type === 'RequestAccepted' && { data: { ...data, statistics: { totalViewers: 7 } } }),
    }
  }
  const describeEnd = ({ life, ending, statistics }) => ({ life, ending, statistics })
  await fc.assert(
    fc.property(arbitraryLongRooms, (generated) => {
      const events = generated.map(withStatistics).map(toDestroyEvent)
      let before = []
      for (const [index, { metadata }] of events.entries()) {
        const rows = buildRows(events.slice(0, index + 1))
        const unmarked = rows.filter(({ recordedAt }) => recordedAt < metadata.recordedAt)
        expect(before).toEqual(expect.arrayContaining(unmarked.map(describeEnd)))
        before = rows.map(describeEnd)
      }
    }),
    { numRuns: scaleCaseCount(1000) },
  )
})
