import { expect, it } from 'vitest'
import { foldRoom } from '#room'
import { created, destroyed } from '../../../libs/room/test/fixtures.js'
import { roomEtag } from '../src/common/etags.js'
import { presentRoom } from '../src/common/room.presenter.js'

const ended = presentRoom('r', foldRoom([created('anna').at(0, {}, { revision: 0 }), destroyed().at(1, {}, { revision: 1 })]))!
const statistics = { totalViewers: 3 }

it('uses the revision as the ETag if the statistics came from a callback', () => {
  expect(roomEtag({ ...ended, statistics, statisticsSource: 'callback' })).toBe('"1"')
})

it("changes the ETag if the statistics came from a command's response instead of a callback", () => {
  expect(roomEtag({ ...ended, statistics, statisticsSource: 'command' })).toMatch(/^"1\.p[\da-f]{8}"$/)
})
