import { describe, expect, it } from 'vitest'
import {
  findRoomAnomalies,
  getRoomStateAsOf,
  buildBroadcasts,
  evolveRoom,
  foldRoom,
  initialRoomState,
  readHistory,
  compactRoom,
  evolveCachedRoom,
  findOwnerAt,
  type RecordedFact,
} from '../../src/index.js'
import { at, created, destroyed, fact, toHistoryEntry, metadataSet, observed, ownerChanged, updated } from '../support/fixtures.js'

const minute = 60_000
const hour = 60 * minute
const checkMetadata = { source: 'reconciliation', timeSource: 'observed' } as const

const destroyedWithCoins = (ms: number, totalGiftCoins: number): RecordedFact =>
  fact({ type: 'RoomDestroyed', data: { roomId: 'r', cause: 'DestroyByUser', statistics: { totalGiftCoins } } }, ms)
const firstLife = (): RecordedFact[] => [created('ann').at(0), destroyedWithCoins(hour, 100)]
const listLives = (facts: readonly RecordedFact[]): number[] => readHistory(facts.map(toHistoryEntry)).map(({ life }) => life)
const permute = <T>(items: readonly T[]): T[][] =>
  items.length < 2 ? [[...items]] : items.flatMap((item, index) => permute(items.toSpliced(index, 1)).map((rest) => [item, ...rest]))

describe('a room that receives two destroy callbacks with no create callback in between', () => {
  it('gets a second, inferred broadcast with its own statistics', () => {
    const room = foldRoom([...firstLife(), destroyedWithCoins(3 * hour, 50_000)])
    expect(room.life).toMatchObject({ life: 2, origin: 'observed', status: 'destroyed', createdAt: null, owner: null })
    expect(buildBroadcasts('r', room)).toMatchObject([
      { life: 1, seconds: 3600, statistics: { totalGiftCoins: 100 }, uncertain: false },
      { life: 2, startedWithin: { after: at(hour), by: at(3 * hour) }, statistics: { totalGiftCoins: 50_000 }, uncertain: true },
    ])
  })

  it.each([
    ['exactly 60 s after the end', hour + minute, {}, 1],
    ['just over 60 s after the end', hour + minute + 1, {}, 2],
    ['missing an EventTime', 3 * hour, { timeSource: 'received' }, 1],
    ['dated with an implausible EventTime', 9 * hour, { recordedAt: at(3 * hour) }, 1],
    ['found by a reconciliation check', 3 * hour, checkMetadata, 1],
  ] as const)(
    'gets a second broadcast only if the vendor dates the second destroy over 60 s after the first (second event: %s)',
    (_, ms, metadata, lives) => {
      expect(foldRoom([...firstLife(), destroyed().at(ms, metadata)]).life?.life).toBe(lives)
    },
  )

  it('starts the 60-second duplicate window at the first destroy callback and does not extend it', () => {
    const first = firstLife()
    const destroys = [50, 100, 150, 170].map((seconds) => destroyed().at(hour + seconds * 1000))
    expect(listLives([...first, ...destroys])).toEqual([1, 1, 1, 2, 2, 3])
  })

  it('assigns the events between the two callbacks to the second broadcast, regardless of arrival order', () => {
    const facts = [...firstLife(), updated({ roomName: 'Encore' }).at(2 * hour), destroyed().at(3 * hour), created('cid').at(4 * hour)]
    for (const order of permute(facts)) {
      const room = order.reduce((state, next) => evolveRoom(state, [next]), initialRoomState)
      expect(room.life?.life).toBe(3)
      expect(buildBroadcasts('r', room)[1]).toMatchObject({ roomName: 'Encore', startedWithin: { after: at(hour), by: at(2 * hour) } })
    }
  })

  it('no longer reports an update between the two callbacks as an anomaly once the second callback arrives', () => {
    const facts = [...firstLife(), updated({ roomName: 'Encore' }).at(2 * hour)]
    const listKinds = (roomFacts: readonly RecordedFact[]): string[] =>
      findRoomAnomalies('r', foldRoom(roomFacts), { lateMs: minute })
        .map(({ kind }) => kind)
        .filter((kind) => kind !== 'events-missing' && kind !== 'outside-action')
    expect(listKinds(facts)).toEqual(['changed-after-destroy'])
    expect(listKinds([...facts, destroyed().at(3 * hour)])).toEqual([])
  })

  it('excludes an event from the second broadcast if a later reconciliation check found that the room did not exist', () => {
    const facts = [
      ...firstLife(),
      updated({ roomName: 'Stray' }).at(hour + 5),
      observed(false).at(hour + 1000, checkMetadata),
      destroyed().at(9 * hour),
    ]
    expect(listLives(facts)).toEqual([1, 1, 1, 1, 2])
  })

  it('has an unknown status and owner for the period between the two callbacks', () => {
    const room = foldRoom([...firstLife(), destroyed().at(3 * hour)])
    const bounds = { after: at(hour), by: at(3 * hour) }
    const { state, uncertain } = getRoomStateAsOf(room, { at: at(2 * hour) })
    expect(state.life?.owner).toBeNull()
    expect(uncertain).toEqual([
      { field: 'status', candidates: ['destroyed', 'active'], ...bounds },
      { field: 'owner', candidates: ['ann'], ...bounds },
    ])
    expect(findOwnerAt(room.facts, { at: at(2 * hour) }).is).toBe('perhaps-back')
  })

  it('has the same state even if it was compacted before the second callback', () => {
    const strayFacts = [updated({ roomName: 'Encore' }).at(2 * hour), metadataSet({ topic: 'jazz' }).at(2 * hour + minute)]
    const checks = [0, 1000].map((ms) => observed(false).at(2 * hour + 2 * minute + ms, checkMetadata))
    const before = foldRoom([...firstLife(), ...strayFacts, ...checks])
    const secondDestroy = [destroyed().at(2 * hour + 2 * minute + 2000)]
    const compacted = compactRoom(before, { min: 3, max: 4 })
    expect(evolveCachedRoom(compacted, secondDestroy).life).toEqual(evolveRoom(before, secondDestroy).life)
    expect(evolveCachedRoom(compacted, secondDestroy).life?.info).toEqual({ roomName: 'Encore' })
  })

  it("sets the broadcast's start time when the missing create callback arrives late", () => {
    const facts = [...firstLife(), ownerChanged('ben', 'cid').at(2.5 * hour), destroyed().at(3 * hour), created('ben').at(2 * hour)]
    expect(foldRoom(facts).life).toMatchObject({ life: 2, origin: 'created', createdAt: at(2 * hour), owner: 'cid' })
  })
})
