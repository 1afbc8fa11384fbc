import { expect, it } from 'vitest'
import { buildBroadcasts, foldRoom, toRoomView } from '../../src/index.js'
import { reopenedRooms } from '../support/reopened-rooms.js'

it.each(reopenedRooms)("credits a destroy's coins to the broadcast that it ended, with $title", ({ events, coins }) => {
  const room = foldRoom(events)

  expect(buildBroadcasts('r', room).map(({ statistics }) => statistics?.totalGiftCoins)).toEqual(coins)
  expect(toRoomView('r', room)!.statistics).toBeNull()
})
