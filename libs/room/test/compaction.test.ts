import { expect, it } from 'vitest'
import { compactRoom, evolveRoom, foldRoom, FullHistoryRequiredError } from '../src/index.js'
import { metadataSet } from './fixtures.js'

const score = (revision: number, ms = revision * 100) => metadataSet({ score: String(revision) }).at(ms, {}, { revision })
const compactRoomOf = (length: number) => compactRoom(foldRoom(Array.from({ length }, (_, revision) => score(revision))))

it("applies a slightly late event to a busy room without loading the room's full history", () => {
  const room = compactRoomOf(1_200)
  expect(room.facts.length).toBeLessThan(100)
  expect(evolveRoom(room, [score(1_200, 115_550)]).life?.metadata).toEqual({ score: '1199' })
})

it('requires the full history to apply a late event to a room with few events', () => {
  expect(() => evolveRoom(compactRoomOf(200), [score(200, 15_550)])).toThrow(FullHistoryRequiredError)
})
