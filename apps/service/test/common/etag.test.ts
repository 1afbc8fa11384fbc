import { expect, it } from 'vitest'
import { foldRoom } from '#room'
import { created, destroyed } from '../../../../libs/room/test/support/fixtures.js'
import { roomEtag } from '../../src/common/etags.js'
import { presentRoom } from '../../src/common/room.presenter.js'

const destroyedRoom = presentRoom('r', foldRoom([created('anna').at(0, {}, { revision: 0 }), destroyed().at(1, {}, { revision: 1 })]))!
const statistics = { totalViewers: 3 }

it("uses the plain revision as a room's ETag if its viewer statistics came from a callback", () => {
  expect(roomEtag({ ...destroyedRoom, statistics, statisticsSource: 'callback' })).toBe('"1"')
})

it("adds a hash to a room's ETag if its viewer statistics came from a command response", () => {
  expect(roomEtag({ ...destroyedRoom, statistics, statisticsSource: 'command' })).toMatch(/^"1\.p[\da-f]{8}"$/)
})

it("changes a room's ETag whenever the viewer statistics from a command response change", () => {
  const etags = [
    roomEtag(destroyedRoom),
    roomEtag({ ...destroyedRoom, statistics, statisticsSource: 'command' }),
    roomEtag({ ...destroyedRoom, statistics: { totalViewers: 4 }, statisticsSource: 'command' }),
  ]
  expect(new Set(etags).size).toBe(3)
})
