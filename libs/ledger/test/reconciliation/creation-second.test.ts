import { describe, expect, it, vi } from 'vitest'
import { readAfterCreationSecond } from '../../src/reconciliation/creation-second.js'

const at = (ms: number): string => new Date(Date.UTC(2026, 0, 1) + ms).toISOString()
const found = (owner: string, createdMs = 0) => ({ outcome: 'ok', room: { owner, createdAt: at(createdMs) } })
const readAt = (ms: number, response: object, latestMs = ms) => ({
  response,
  times: { sentAt: at(ms), vendorTime: { earliest: at(ms), latest: at(latestMs) } },
})
const respondWith = (...reads: object[]) => vi.fn<() => Promise<object>>(async () => reads.shift())
const readNewRoom = (readRoom) => readAfterCreationSecond(readRoom, () => true)

describe('a read of a room', () => {
  it('is not repeated if the ledger knows that life', async () => {
    const read = readAt(990, found('anna'))

    expect(await readAfterCreationSecond(respondWith(read), () => false)).toBe(read)
  })

  it.for([
    ['follows the creation second', found('anna', -1_000)],
    ['has no CreateTime', { outcome: 'ok', room: {} }],
    ['has a CreateTime in the distant future', found('anna', 3_600_000)],
    ['fails', { outcome: 'unknown', cause: 'timeout' }],
  ])('is not repeated if it %s', async ([, response]) => {
    const readRoom = respondWith(readAt(0, response))

    expect(await readNewRoom(readRoom)).toEqual(readAt(0, response))
    expect(readRoom).toHaveBeenCalledOnce()
  })

  it.for([found('ben'), { outcome: 'refused', vendor: { errorCode: 100_004 } }])(
    'is replaced by a second one that is $outcome, if it may lie in the creation second',
    async (response) => {
      const readRoom = respondWith(readAt(990, found('anna'), 1_800), readAt(1_001, response))

      expect(await readNewRoom(readRoom)).toEqual(readAt(1_001, response))
    },
  )

  it('is replaced by a second one if it began long before the room was created', async () => {
    const readRoom = respondWith(readAt(-4_000, found('anna'), 427), readAt(2_900, found('ben')))

    expect(await readNewRoom(readRoom)).toEqual(readAt(2_900, found('ben')))
  })

  it.for([
    { outcome: 'unknown', cause: 'timeout' },
    { outcome: 'refused', vendor: { errorCode: 100_002 } },
  ])('is discarded also if the second one fails as $outcome', async (failure) => {
    const readRoom = respondWith(readAt(990, found('anna')), readAt(1_001, failure))

    expect(await readNewRoom(readRoom)).toEqual(readAt(1_001, failure))
  })

  it.for([
    { outcome: 'unknown', cause: 'timeout' },
    { outcome: 'refused', vendor: { errorCode: 100_002 } },
  ])('counts for a command from the end of that second if the second one fails as $outcome', async (failure) => {
    const readRoom = respondWith(readAt(990, found('anna')), readAt(1_001, failure))

    const { response, times } = await readAfterCreationSecond(readRoom, () => true, { isForCommand: true })

    expect([response, times.vendorTime.earliest]).toEqual([found('anna'), at(999)])
  })

  it('does not count for a command if the second one finds no room', async () => {
    const notFound = readAt(1_001, { outcome: 'refused', vendor: { errorCode: 100_004 } })
    const readRoom = respondWith(readAt(990, found('anna')), notFound)

    expect(await readAfterCreationSecond(readRoom, () => true, { isForCommand: true })).toBe(notFound)
  })

  it('is repeated twice if the room was created again', async () => {
    const readRoom = respondWith(readAt(990, found('anna')), readAt(1_990, found('ben', 1_000)), readAt(2_001, found('carla', 1_000)))

    expect(await readNewRoom(readRoom)).toEqual(readAt(2_001, found('carla', 1_000)))
  })

  it('follows the creation second of a room that was created a third time, without a fourth read', async () => {
    const readRoom = respondWith(readAt(990, found('anna')), readAt(1_990, found('ben', 1_000)), readAt(2_990, found('carla', 2_000)))

    const { response, times } = await readNewRoom(readRoom)

    expect([response.room.owner, times.vendorTime.earliest]).toEqual(['carla', at(2_999)])
  })
})
