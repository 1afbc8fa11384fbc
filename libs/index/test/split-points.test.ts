import { beforeEach, describe, expect, it } from 'vitest'
import { createReadModelFile } from '#index/derived'
import { foldRoom, type RecordedFact } from '#room'
import { created, destroyed, updated } from '../../room/test/fixtures.js'
import { createSplitPointReader, createSplitPointWriter } from '../src/split-points.js'
import { roomIndexSchema } from '../src/schema.js'

const second = 1_000
/** Ten broadcasts with ten events each, one second apart. */
const facts: readonly RecordedFact[] = Array.from({ length: 100 }, (_, revision) => {
  const event = revision % 10 === 0 ? created('anna') : revision % 10 === 9 ? destroyed() : updated({ roomName: `${revision}` })
  return event.at(revision * second, {}, { revision })
})
const middle = { by: 'revision', first: 45, last: 45, before: '~' } as const

describe("splitting a room's stream between broadcasts", () => {
  let db: ReturnType<typeof createReadModelFile>
  const segmentAround = (request: Parameters<ReturnType<typeof createSplitPointReader>['findSegment']>[1] = middle) => {
    const { from, to } = createSplitPointReader(db).findSegment('r', request)
    return [from?.revision, to?.revision]
  }
  beforeEach(() => {
    db = createReadModelFile(':memory:', roomIndexSchema)
    createSplitPointWriter(db)({ roomId: 'r', state: foldRoom(facts), previous: undefined, recordedAt: '' })
  })

  it('returns a segment that covers the requested range and contains only whole broadcasts', () => {
    expect(segmentAround()).toEqual([30, 60])
    expect(segmentAround({ ...middle, first: 0, last: 99 })).toEqual([undefined, undefined])
    expect(segmentAround({ ...middle, by: 'life', first: 4, last: 4 })).toEqual([30, 60])
    expect(segmentAround({ ...middle, before: facts[60]!.metadata.occurredAt })).toEqual([30, undefined])
  })

  it('ignores a stored split point that has been tampered with', () => {
    db.exec('UPDATE room_cuts SET life = life + 1 WHERE revision = 30')
    expect(segmentAround()).toEqual([undefined, 60])
  })

  it('removes the split points that a late event invalidates', () => {
    const late = updated({ roomName: 'late' }).at(44_500, {}, { revision: 100 })
    createSplitPointWriter(db)({ roomId: 'r', state: foldRoom([...facts, late]), previous: foldRoom(facts), recordedAt: '' })
    expect(segmentAround()).toEqual([30, undefined])
  })
})
