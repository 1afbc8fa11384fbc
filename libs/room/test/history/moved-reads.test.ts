import { describe, expect, it } from 'vitest'
import { findOwnerAt, foldRoom, getRoomStateAsOf, type Fact, type RecordedFact } from '../../src/index.js'
import { at, created, destroyed, fact, observed, ownerChanged, roomId, updated } from '../support/fixtures.js'

const found = (event: Fact, ms: number): RecordedFact =>
  fact(event, ms, { source: 'reconciliation', timeSource: 'observed', window: { after: at(ms - 1_500), by: at(ms + 1_500) } })

const destroyedWithOwner = (owner: string, ms: number): RecordedFact =>
  fact({ type: 'RoomDestroyed', data: { roomId, cause: 'DestroyByUser', lastInfo: { owner } } }, ms)

const listUncertainFields = (facts: readonly RecordedFact[], ms: number): readonly string[] =>
  getRoomStateAsOf(foldRoom(facts), { at: at(ms) }).uncertain.map(({ field }) => field)

describe('a read that is moved after a create', () => {
  const firstLife = [created('anna').at(0), destroyedWithOwner('anna', 10_000)]

  it("does not overrule the create's owner in its millisecond", () => {
    const facts = [found(observed(true, 'anna'), 3), created('ben').at(6), ownerChanged('ben', 'carla').at(7)]

    expect(findOwnerAt(facts, { at: at(6) })).toMatchObject({ is: 'uncertain', candidates: ['ben', 'anna'] })
    expect(listUncertainFields(facts, 6)).toEqual(['owner'])
  })

  it('marks the time since the previous end if it saw another owner', () => {
    const facts = [...firstLife, found(observed(true, 'ben'), 20_000), created('carla').at(20_500)]

    expect(findOwnerAt(facts, { at: at(15_000) })).toMatchObject({ is: 'perhaps-back', candidates: ['ben'] })
    expect(listUncertainFields(facts, 15_000)).toEqual(['status'])
  })

  it.for(['carla', 'dora'])('marks nothing if a callback in its window names its owner, %s', (owner) => {
    const facts = [
      ...firstLife,
      found(observed(true, owner), 20_000),
      created('carla').at(20_500),
      ownerChanged('carla', 'dora').at(20_700),
    ]

    expect(findOwnerAt(facts, { at: at(15_000) })).toMatchObject({ is: 'destroyed' })
    expect(listUncertainFields(facts, 15_000)).toEqual([])
  })
})

describe('a read that is moved before a destroy', () => {
  const life = [created('anna').at(0), destroyedWithOwner('anna', 10_000)]

  it('marks the time after the end if it saw another owner', () => {
    const facts = [...life, found(observed(true, 'ben'), 10_500)]

    expect(findOwnerAt(facts, { at: at(10_200) })).toMatchObject({ is: 'perhaps-back', candidates: ['ben'] })
    expect(listUncertainFields(facts, 10_200)).toEqual(['status'])
  })

  it('marks nothing if it saw the last owner', () => {
    const facts = [...life, found(observed(true, 'anna'), 10_500)]

    expect(findOwnerAt(facts, { at: at(10_200) })).toMatchObject({ is: 'destroyed' })
    expect(listUncertainFields(facts, 10_200)).toEqual([])
  })
})

describe('a read that finds the room gone and is moved after a callback', () => {
  const facts = [created('anna').at(0), found(destroyed(null), 10_000), updated({ roomName: 'Next' }).at(10_500)]

  it('marks the time since the last fact before the read', () => {
    expect(findOwnerAt(facts, { at: at(5_000) })).toMatchObject({ is: 'perhaps-gone', candidates: ['anna'] })
    expect(listUncertainFields(facts, 5_000)).toEqual(['status'])
  })

  it('marks nothing once the destroy callback confirms that order', () => {
    const withCallback = [...facts, destroyedWithOwner('anna', 10_700)]

    expect(findOwnerAt(withCallback, { at: at(5_000) })).toMatchObject({ is: 'owned', owner: 'anna' })
    expect(listUncertainFields(withCallback, 5_000)).toEqual([])
  })
})

it('leaves a read of an unknown room at its own time if a callback precedes the next create', () => {
  const facts = [found(observed(true, 'anna'), 0), ownerChanged('anna', 'ben').at(300), created('carla').at(900)]

  expect(findOwnerAt(facts, { at: at(100) })).toMatchObject({ is: 'owned', owner: 'anna' })
  expect(findOwnerAt(facts, { at: at(300) })).toMatchObject({ is: 'owned', owner: 'ben' })
})
