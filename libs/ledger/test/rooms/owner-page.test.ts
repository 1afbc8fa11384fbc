import { describe, expect, it } from 'vitest'
import type { RoomEvent } from '#room'
import { at, created, destroyed, ownerChanged, recorded, requested, requestedBy } from '../../../room/test/support/fixtures.js'
import { readOwnerPage, type OwnersPage } from '../../src/rooms/owner-page.js'
import { createTimelineFixture, projections, roomId } from './timeline-fixture.js'

describe.each([1, 80])('a cursor of the owner trail, with %i facts per segment', (factsPerSegment) => {
  /** The trail is anna, ben (inferred), carla, and dora, because the change from anna to ben is missing. */
  const events = [
    created('anna').at(1_000, {}, { revision: 0 }),
    ownerChanged('ben', 'carla').at(5_000, {}, { revision: 1 }),
    ownerChanged('carla', 'dora').at(9_000, {}, { revision: 2 }),
  ]
  const lateRevision = { revision: 3 }

  it.each<[string, number, RoomEvent, readonly string[]]>([
    ['replaces the inferred item that it points to', 2, ownerChanged('anna', 'ben').at(3_000, {}, lateRevision), ['carla', 'dora']],
    ['opens a gap before the item that it points to', 3, ownerChanged('ben', 'eve').at(4_000, {}, lateRevision), ['dora']],
    ['ends the broadcast before the item that it points to', 3, destroyed().at(4_000, {}, lateRevision), []],
    [
      'adds an item after the item that it points to',
      3,
      ownerChanged('carla', 'eve').at(7_000, {}, lateRevision),
      ['eve', 'carla', 'dora'],
    ],
  ])('stays valid if a late fact %s', async (_, limit, lateFact, remainingOwners) => {
    const { stream, timelines } = createTimelineFixture(factsPerSegment)
    const readPage = (query: { limit?: number; cursor?: string }) =>
      timelines.query(roomId, (timeline) => readOwnerPage(timeline, query, projections))
    stream.events = events
    const { nextCursor } = (await readPage({ limit })) as OwnersPage

    stream.events = [...events, lateFact]

    expect(await readPage({ cursor: nextCursor! })).toMatchObject({ items: remainingOwners.map((to) => ({ to })) })
  })

  it('stays valid if the create callback arrives after the first owner change', async () => {
    const { stream, timelines } = createTimelineFixture(factsPerSegment)
    stream.events = [
      ownerChanged('ben', 'carla').at(5_000, {}, { revision: 0 }),
      ownerChanged('carla', 'dora').at(9_000, {}, { revision: 1 }),
    ]
    const first = (await timelines.query(roomId, (timeline) => readOwnerPage(timeline, { limit: 1 }))) as OwnersPage

    stream.events = [...stream.events, created('ben').at(1_000, {}, { revision: 2 })]
    const second = await timelines.query(roomId, (timeline) => readOwnerPage(timeline, { cursor: first.nextCursor! }))

    expect(first.items).toMatchObject([{ to: 'ben', link: 'inferred' }])
    expect(second).toMatchObject({ items: [{ to: 'carla' }, { to: 'dora' }] })
  })
})

describe.each([1, 80])(
  'a callback that is linked to a transfer, which the vendor then rejects, with %i facts per segment',
  (factsPerSegment) => {
    const rejection = { type: 'RequestRejected', data: { operationId: 'op', vendor: { errorCode: 100002 } } } as const
    const events = [
      created('anna').at(0),
      requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 1_000),
      ownerChanged('anna', 'ben').at(1_010, { actor: { kind: 'account', id: 'administrator' }, operationId: 'op', attribution: 'unique' }),
      recorded(rejection, { source: 'command', timeSource: 'received', occurredAt: at(2_000) }),
      ownerChanged('ben', 'carla').at(9_000),
    ].map((event, revision) => ({ ...event, revision }))
    const byCommand = { initiator: 'command', operationId: 'op', requestedBy }
    const byOther = { initiator: 'other' }

    it.each([
      ["is someone else's action", {}, byOther],
      ["is someone else's action at a time before the rejection", { at: at(1_500) }, byOther],
      ["is someone else's action as known at the rejection", { knownAt: at(2_000) }, byOther],
      ['belongs to the command as known before the rejection', { knownAt: at(1_999) }, byCommand],
    ])('%s', async (_, asOf, expected) => {
      const { stream, timelines } = createTimelineFixture(factsPerSegment)
      stream.events = events

      const { items } = (await timelines.query(roomId, (timeline) => readOwnerPage(timeline, asOf, projections))) as OwnersPage

      const { initiator, operationId, requestedBy: requester } = items[1]!
      expect({ initiator, operationId, requestedBy: requester }).toEqual(expected)
    })
  },
)
