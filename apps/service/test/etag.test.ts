import { expect, it } from 'vitest'
import { foldRoom } from '#room'
import { created, destroyed } from '../../../libs/room/test/fixtures.js'
import { roomEtag } from '../src/common/etags.js'
import { presentRoom } from '../src/common/room.presenter.js'

const destroyedRoom = presentRoom('r', foldRoom([created('anna').at(0, {}, { revision: 0 }), destroyed().at(1, {}, { revision: 1 })]))!
const statistics = { totalViewers: 3 }

it("uses the plain revision as a room's ETag if its viewer statistics came from a callback", () => {
  expect(roomEtag({ ...destroyedRoom, statistics, statisticsSource: 'callback' })).toBe('"1"')
})

it("adds a hash to a room's ETag if its viewer statistics came from a command response", () => {
  expect(roomEtag({ ...destroyedRoom, statistics, statisticsSource: 'command' })).toMatch(/^"1\.p[\da-f]{8}"$/)
})
