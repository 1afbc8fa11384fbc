import { expect, it } from 'vitest'
import { foldRoom } from '#room'
import { created, destroyed } from '../../../libs/room/test/fixtures.js'
import { roomEtag } from '../src/common/etags.js'
import { presentRoom } from '../src/common/room.presenter.js'

const ended = presentRoom('r', foldRoom([created('anna').at(0, {}, { revision: 0 }), destroyed().at(1, {}, { revision: 1 })]))!
const statistics = { totalViewers: 3 }

it("given totals from the vendor's callback, then the ETag is the revision of that fact", () => {
  expect(roomEtag({ ...ended, statistics, statisticsSource: 'callback' })).toBe('"1"')
})

it('given totals from the answer to a command, which is no fact, then the ETag changes all the same', () => {
  expect(roomEtag({ ...ended, statistics, statisticsSource: 'command' })).toMatch(/^"1\.p[\da-f]{8}"$/)
})
