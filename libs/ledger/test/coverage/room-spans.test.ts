import { describe, expect, it, vi } from 'vitest'
import type { RoomEvent } from '#room'
import { at, created, roomEvent, updated } from '../../../index/test/support/room-events.js'
import { getTrailSpan } from '../../src/coverage/room-spans.js'
import { createTimelineFixture, roomId } from '../rooms/timeline-fixture.js'

const creation = roomEvent(created(roomId, 'anna'), 1)
const updates = Array.from({ length: 30 }, (_, index) => roomEvent(updated(roomId, {}), 10 * (index + 1)))

describe("the period of a room's owner trail", () => {
  it.each([
    ['begins at the creation', [creation, ...updates], Date.parse(at(1))],
    ['begins at a creation that arrived late', [...updates, creation], Date.parse(at(1))],
    ['has no start if only a later creation was reported', [...updates, roomEvent(created(roomId, 'ben'), 15)], -Infinity],
    ['has no start if the room has no facts', [], -Infinity],
  ])('%s, and is found without reading a segment', async (_, events, from) => {
    const { stream, timelines } = createTimelineFixture(5)
    stream.events = events.map((event, revision) => ({ ...event, revision }) as unknown as RoomEvent)
    const timeline = await timelines.query(roomId, async (result) => result)
    const readSegment = vi.spyOn(timeline.reader, 'readSegment')

    expect(getTrailSpan(timeline, at(500))).toEqual({ from, to: Date.parse(at(500)) + 1 })
    expect(readSegment).not.toHaveBeenCalled()
  })
})
