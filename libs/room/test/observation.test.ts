import { describe, expect, it } from 'vitest'
import type { Observation, RoomEvent } from '../src/index.js'
import { accepted, at, created, destroyed, observed, ownerChanged, requested, updated } from './fixtures.js'
import { given, decideCheck } from './given-when-then.js'

/** When the vendor is asked: after all that the tests record. */
const lookedAt = at(900_000)
const room = given(created('anna', { roomName: 'a', category: [1] }).at(0))
const missing = decideCheck({ exists: false })

describe('a look at the vendor', () => {
  it.each([
    ['just as the ledger has it', { owner: 'anna', info: { roomName: 'a', category: [1] } }],
    ['without an owner or a field that is otherwise', { info: { roomName: 'a' } }],
    ['and nothing is said of it', {}],
  ])('given a room, when it is seen %s, then nothing is recorded', (_, answer) => {
    room.when(decideCheck(answer)).records()
  })

  it.each([
    ['that nobody knows', given()],
    ['that is destroyed', room.and(destroyed().at(5000))],
  ])('given a room %s, when it does not exist, then nothing is recorded', (_, known) => {
    known.when(missing).records()
  })

  it('given a room, when owner and fields have changed, then the changes are recorded, and then the look', () => {
    const info = { roomName: 'b', category: [1], notice: 'n' }
    const look = room.when(decideCheck({ owner: 'ben', info }))
    const after = look.records(updated({ roomName: 'b' }), ownerChanged('anna', 'ben'), observed(true, 'ben', info))
    after.is({ owner: 'ben', info, life: 1 })
    after.when(decideCheck({ owner: 'ben', info }, 950_000)).records()
    expect(look.decided.map(({ metadata }) => metadata)).toMatchObject(
      look.decided.map(({ id }) => ({
        occurredAt: lookedAt,
        timeSource: 'observed',
        source: 'reconciliation',
        actor: { kind: 'system', id: 'room-ledger' },
        $correlationId: id,
      })),
    )
  })

  it.each<[string, Pick<Observation, 'owner' | 'info'>]>([
    ['an owner', { owner: 'ben' }],
    ['a field', { info: { roomName: 'a', notice: 'n' } }],
    ['an owner and a field', { owner: 'ben', info: { notice: 'n' } }],
  ])('given a room of which nobody reported %s, when it is seen, then the look alone reports it: it is no change', (_, answer) => {
    const after = given(updated({ roomName: 'a' }).at(0))
      .when(decideCheck(answer))
      .records(observed(true, answer.owner, answer.info))
    after.is({ life: 1, status: 'active', ...answer })
    after.when(decideCheck(answer, 950_000)).records()
  })

  it('given a room, when it is gone, then it is destroyed without a cause', () => {
    const after = room.when(missing).records(destroyed(null), observed(false))
    after.is({ status: 'destroyed', destroyCause: null, destroyedAt: lookedAt })
  })

  it('given a room that nobody knows, when it is seen, then it is adopted', () => {
    const after = given()
      .when(decideCheck({ owner: 'anna', info: { roomName: 'a' } }))
      .records(observed(true, 'anna', { roomName: 'a' }))
    after.is({ life: 1, origin: 'observed', owner: 'anna', createdAt: null, status: 'active' })
  })

  it('given a destroyed room, when it is seen to exist, then the look alone begins its next life', () => {
    const look = room.and(destroyed().at(5000)).when(decideCheck({ owner: 'ben', info: { roomName: 'b' } }))
    look.records(observed(true, 'ben', { roomName: 'b' })).is({ life: 2, origin: 'observed', owner: 'ben', info: { roomName: 'b' } })
  })

  it('given that a look was recorded, when it is decided on again, then nothing is added', () => {
    const look = decideCheck({ owner: 'ben' })
    room.when(look).records(ownerChanged('anna', 'ben'), observed(true, 'ben')).when(look).records()
  })
})

describe('the last moment at which the old value was known', () => {
  const afters = (answer: Parameters<typeof decideCheck>[0], ...events: readonly RoomEvent[]) =>
    Object.fromEntries(
      room
        .and(...events)
        .when(decideCheck(answer))
        .decided.map(({ event, metadata }) => [event.type, metadata.occurredAfter]),
    )
  const renamed = updated({ roomName: 'b' }).at(4000)

  it('given a change of owner, then it is the last fact that named the owner, not any later one', () => {
    const others = [renamed, observed(true, undefined, { roomName: 'b' }).at(5000)]
    expect(afters({ owner: 'ben' }, ...others).OwnerChanged).toBe(at(0))
    expect(afters({ owner: 'ben' }, ownerChanged('anna', 'eva').at(3000), ...others).OwnerChanged).toBe(at(3000))
    expect(afters({ owner: 'ben' }, observed(true, 'anna').at(6000), ...others).OwnerChanged).toBe(at(6000))
  })
  it('given a change of a field, then it is the last fact that carried this field', () => {
    const others = [renamed, ownerChanged('anna', 'ben').at(5000)]
    expect(afters({ info: { category: [2] } }, ...others).RoomUpdated).toBe(at(0))
    expect(afters({ info: { roomName: 'c' } }, ...others).RoomUpdated).toBe(at(4000))
  })
  it('given changes of several fields, then all of them were known at that moment', () => {
    expect(afters({ info: { roomName: 'c', category: [2], notice: 'n' } }, renamed).RoomUpdated).toBe(at(0))
  })
  it('given that nothing was known of the room, then there is none', () => {
    expect(
      given()
        .when(decideCheck({}))
        .decided.map(({ metadata }) => metadata.occurredAfter),
    ).toEqual([undefined])
  })
  it('given a room that is gone or there again, then it is the last fact of it, whichever', () => {
    expect(afters({ exists: false }, renamed).RoomDestroyed).toBe(at(4000))
    expect(afters({}, renamed, destroyed().at(6000)).RoomObserved).toBe(at(6000))
  })
})

describe('a look that an operation waits for', () => {
  const ask = (type: Parameters<typeof requested>[0], parameters: object): RoomEvent => requested(type, 'op', parameters, 1000)
  /** The room exists, and then these events, and the look that the operation waits for. */
  const settle = (events: readonly RoomEvent[], answer: Partial<Observation>, known = room) => {
    const look = known.and(...events).when(decideCheck({ ...answer, operationId: 'op' }))
    const { operations, life } = look.records(...look.decided.map(({ event }) => event)).state
    return { decided: look.decided.map(({ event, metadata }) => [event.type, metadata.operationId]), operation: operations[0]!, life }
  }

  it('given an update of what no callback carries, when it is seen, then that change and the look carry the operation', () => {
    const noticed = observed(true, 'anna', { notice: 'before' }).at(500)
    const { decided, operation } = settle([noticed, ask('RoomUpdateRequested', { notice: 'n' }), accepted('op')], {
      owner: 'ben',
      info: { notice: 'n', roomName: 'a' },
    })
    expect(decided).toEqual([
      ['RoomUpdated', 'op'],
      ['OwnerChanged', undefined],
      ['RoomObserved', 'op'],
    ])
    expect(operation).toMatchObject({ status: 'confirmed', confirmation: { source: 'reconciliation', attribution: 'unique' } })
    expect(operation.confirmation).not.toHaveProperty('unverified')
  })

  it('given an update that changes nothing, when the room is as asked, then the look alone confirms it', () => {
    const { decided, operation } = settle([ask('RoomUpdateRequested', { roomName: 'a' })], { info: { roomName: 'a' } })
    expect(decided).toEqual([['RoomObserved', 'op']])
    expect(operation).toMatchObject({ status: 'confirmed', seen: ['roomName'] })
  })

  it('given an accepted update, when the answer lacks a field, then it is named as unverified', () => {
    const { operation } = settle([ask('RoomUpdateRequested', { roomName: 'a', notice: 'n' })], { info: { roomName: 'a' } })
    expect(operation).toMatchObject({ status: 'confirmed', confirmation: { unverified: ['notice'] } })
  })

  it('given a change of owner, when the new owner is seen, then the change itself confirms it', () => {
    const { decided, operation } = settle([ask('OwnerChangeRequested', { newOwner: 'ben' })], { owner: 'ben' })
    expect(decided).toEqual([
      ['OwnerChanged', 'op'],
      ['RoomObserved', 'op'],
    ])
    expect(operation).toMatchObject({ status: 'confirmed', confirmation: { eventId: 'look-900000-OwnerChanged' } })
  })

  it('given an accepted change of owner, when the room is gone, then its end is not laid on that operation, nor is it called done', () => {
    const { decided, operation } = settle([ask('OwnerChangeRequested', { newOwner: 'ben' }), accepted('op')], { exists: false })
    expect(decided).toEqual([
      ['RoomDestroyed', undefined],
      ['RoomObserved', 'op'],
    ])
    expect(operation).toMatchObject({ status: 'rejected', cause: 'accepted-but-not-done', seen: [], confirmation: null })
  })

  it('given a create, when the room is seen for the first time, then it is adopted and the operation confirmed', () => {
    const answer = { owner: 'anna', info: { roomName: 'a' } }
    const { operation, life: after } = settle([ask('RoomCreationRequested', { owner: 'anna', roomName: 'a' })], answer, given())
    expect([operation.status, after]).toEqual(['confirmed', expect.objectContaining({ origin: 'observed', owner: 'anna' })])
    expect(operation.confirmation).not.toHaveProperty('unverified')
  })

  it.each([
    ['that was there', room, ['RoomDestroyed', 'RoomObserved']],
    ['that nobody knows', given(), ['RoomObserved']],
  ])('given a destroy of a room %s, when it is gone, then it is confirmed', (_, known, types) => {
    const { decided, operation } = settle([ask('RoomDestructionRequested', {})], { exists: false }, known)
    expect(decided).toEqual(types.map((type) => [type, 'op']))
    expect(operation).toMatchObject({ status: 'confirmed', confirmation: { source: 'reconciliation' } })
    expect(operation.confirmation).not.toHaveProperty('unverified')
  })
})
