import { describe, expect, it } from 'vitest'
import { adoptAllRooms, listPublicRooms } from '../src/adopt/adopt.js'
import type { RoomAdopter, AdoptionResult, RoomListResult } from '../src/adopt/adopters.js'

const transientFailure = { outcome: 'transient', reason: 'no usable response from the vendor' } as const

/** Creates a fake adopter whose result depends on the room or page, and on how many times it has been requested. */
const createFakeAdopter = (
  adopt: (roomId: string, attempt: number) => AdoptionResult,
  list: (next: string, attempt: number) => RoomListResult = () => transientFailure,
) => {
  const callCounts = new Map<string, number>()
  const countCall = (key: string): number => {
    callCounts.set(key, (callCounts.get(key) ?? 0) + 1)
    return callCounts.get(key)!
  }
  const adopter: RoomAdopter = {
    adopt: async (roomId) => adopt(roomId, countCall(roomId)),
    list: async (next) => list(next, countCall(`page ${next}`)),
    close: async () => undefined,
  }
  let progress = 0
  const advance = (count = 1): void => void (progress += count)
  return { adopter, callCounts, advance, getProgress: () => progress }
}
const createRoomIds = (count: number): string[] => Array.from({ length: count }, (_, n) => `room-${n}`)

describe('adoptAllRooms', () => {
  it('counts each outcome separately and requests each room only once', async () => {
    const outcomes = ['adopted', 'known', 'absent', 'failed'] as const
    const { adopter, callCounts, advance, getProgress } = createFakeAdopter((roomId) => {
      const outcome = outcomes[Number(roomId.slice(5)) % 4]!
      return outcome === 'failed' ? { outcome, reason: 'refused' } : { outcome }
    })
    const tally = await adoptAllRooms(adopter, createRoomIds(40), advance)
    expect(tally).toMatchObject({ adopted: 10, known: 10, untried: 0 })
    expect([tally.absent.length, tally.failed.length, getProgress()]).toEqual([10, 10, 40])
    expect(new Set(callCounts.values())).toEqual(new Set([1]))
  })

  it('retries a room after a transient failure and counts it as added if the retry succeeds', async () => {
    const { adopter, advance } = createFakeAdopter((_, attempt) => (attempt === 1 ? transientFailure : { outcome: 'adopted' }))
    expect(await adoptAllRooms(adopter, createRoomIds(3), advance)).toMatchObject({ adopted: 3, failed: [], untried: 0 })
  })

  it('stops if the vendor never responds, and reports how many rooms were not attempted', async () => {
    const { adopter, advance } = createFakeAdopter(() => transientFailure)
    const { failed, untried } = await adoptAllRooms(adopter, createRoomIds(1000), advance)
    expect(failed.length + untried).toBe(1000)
    expect(failed.length).toBeLessThan(20)
  })

  it('skips the remaining rooms after a fatal failure', async () => {
    const { adopter, callCounts, advance } = createFakeAdopter(() => ({ outcome: 'fatal', reason: '70009' }))
    const { untried } = await adoptAllRooms(adopter, createRoomIds(100), advance)
    expect(untried).toBe(100 - callCounts.size)
    expect(callCounts.size).toBeLessThan(10)
  })
})

describe('listPublicRooms', () => {
  const alreadyKnown = (): AdoptionResult => ({ outcome: 'known' })

  it('lists each room once if pages overlap', async () => {
    const pages: Record<string, RoomListResult> = {
      '': { roomIds: ['a', 'b'], next: '2' },
      '2': { roomIds: ['b', 'c'], next: '4' },
      '4': { roomIds: [], next: '' },
    }
    const { adopter, advance, getProgress } = createFakeAdopter(alreadyKnown, (next) => pages[next]!)
    expect([await listPublicRooms(adopter, advance), getProgress()]).toEqual([['a', 'b', 'c'], 3])
  })

  it('stops if a cursor repeats', async () => {
    const { adopter, advance } = createFakeAdopter(alreadyKnown, (next, attempt) => {
      if (attempt > 3) {
        throw new Error('the listing never ends')
      }
      return { roomIds: [`of ${next}`], next: next === '1' ? '2' : '1' }
    })
    expect(await listPublicRooms(adopter, advance)).toEqual(['of ', 'of 1', 'of 2'])
  })

  it('reports the error without retrying when fetching a page fails permanently', async () => {
    const { adopter, callCounts, advance } = createFakeAdopter(alreadyKnown, () => ({
      outcome: 'fatal',
      reason: 'the vendor returned error 60020',
    }))
    await expect(listPublicRooms(adopter, advance)).rejects.toThrow(/Cannot list the public rooms: the vendor returned error 60020/)
    expect(callCounts.get('page ')).toBe(1)
  })
})
