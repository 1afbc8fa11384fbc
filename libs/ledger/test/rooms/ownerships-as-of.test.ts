import { expect, it, vi } from 'vitest'
import { at, created } from '../../../room/test/support/fixtures.js'
import { readOwnershipsAsOf } from '../../src/rooms/ownerships-as-of.js'
import { createTimelineFixture, roomId } from './timeline-fixture.js'

it('reads no further room once a page is full', async () => {
  const { stream, timelines } = createTimelineFixture(80)
  stream.events = [created('anna').at(1_000, {}, { revision: 0 })]
  const roomIndex = { roomsPossiblyOwnedBy: () => [roomId, 'stage'] }
  const queryTimeline = vi.fn<typeof timelines.query>((id, read) => timelines.query(id, read))

  const page = await readOwnershipsAsOf(roomIndex, { queryTimeline }, 'anna', { at: at(2_000), limit: 1 })

  expect(page).toMatchObject({ items: [{ roomId }], nextCursor: expect.any(String) })
  expect(queryTimeline).toHaveBeenCalledOnce()
})
