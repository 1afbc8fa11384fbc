import { describe, expect, it } from 'vitest'
import type { RoomEvent } from '#room'
import { created, destroyed, ownerChanged } from '../../../room/test/support/fixtures.js'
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
