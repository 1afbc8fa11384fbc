import { expect, it } from 'vitest'
import { compactRoom, estimateRoomBytes, evolveRoom, foldRoom, FullHistoryRequiredError } from '../src/index.js'
import { metadataSet } from './support/fixtures.js'

const scoreEvent = (revision: number, ms = revision * 100) => metadataSet({ score: String(revision) }).at(ms, {}, { revision })
const buildCompactedRoom = (length: number) => compactRoom(foldRoom(Array.from({ length }, (_, revision) => scoreEvent(revision))))

it("applies a slightly late event to a busy room without loading the room's full history", () => {
  const room = buildCompactedRoom(1_200)
  expect(room.facts.length).toBeLessThan(100)
  expect(evolveRoom(room, [scoreEvent(1_200, 115_550)]).life?.metadata).toEqual({ score: '1199' })
})

it('requires the full history to apply a late event to a room with few events', () => {
  expect(() => evolveRoom(buildCompactedRoom(200), [scoreEvent(200, 15_550)])).toThrow(FullHistoryRequiredError)
})

it('keeps few updates of large metadata in memory, and counts their bytes', () => {
  const updates = Array.from({ length: 60 }, (_, revision) =>
    metadataSet({ value: String(revision).padEnd(16_000, '.') }).at(revision * 5_000, {}, { revision }),
  )
  const fullRoom = foldRoom(updates)

  const room = updates.reduce((state, update) => compactRoom(evolveRoom(state, [update])), foldRoom([]))

  expect(room.life).toEqual(fullRoom.life)
  expect(room.facts.length).toBeLessThan(9)
  expect(estimateRoomBytes(room)).toBeLessThan(160_000)
  expect(estimateRoomBytes(fullRoom)).toBeGreaterThan(60 * 16_000)
})
