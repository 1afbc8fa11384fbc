import { describe, expect, it } from 'vitest'
import type { Observation, RoomEvent } from '../../src/index.js'
import { accepted, at, created, destroyed, observed, ownerChanged, requested, updated } from '../support/fixtures.js'
import { given, decideCheck } from '../support/given-when-then.js'

/** The time of the check, which is later than every other event in these tests. */
const checkedAt = at(900_000)
const room = given(created('anna', { roomName: 'a', category: [1] }).at(0))
const missingRoomCheck = decideCheck({ exists: false })

describe('decideObservation', () => {
  it.each([
    ['matches the ledger exactly', { owner: 'anna', info: { roomName: 'a', category: [1] } }],
    ['omits some fields and matches the rest', { info: { roomName: 'a' } }],
    ['has no fields', {}],
  ])('records nothing if the response %s', (_, response) => {
    room.when(decideCheck(response)).records()
  })

  it.each([
    ['an unknown', given()],
    ['a destroyed', room.and(destroyed().at(5000))],
  ])('records nothing if the vendor does not have the room (%s room)', (_, scenario) => {
    scenario.when(missingRoomCheck).records()
  })

  it('records events for the changed fields and the new owner, followed by RoomObserved', () => {
    const info = { roomName: 'b', category: [1], notice: 'n' }
    const check = room.when(decideCheck({ owner: 'ben', info }))
    const after = check.records(updated({ roomName: 'b' }), ownerChanged('anna', 'ben'), observed(true, 'ben', info))
    after.is({ owner: 'ben', info, life: 1 })
    after.when(decideCheck({ owner: 'ben', info }, 950_000)).records()
    expect(check.decided.map(({ metadata }) => metadata)).toMatchObject(
      check.decided.map(({ id }) => ({
        occurredAt: checkedAt,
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
  ])('records only RoomObserved if the response contains a previously unknown value (%s)', (_, response) => {
    const after = given(updated({ roomName: 'a' }).at(0))
      .when(decideCheck(response))
      .records(observed(true, response.owner, response.info))
    after.is({ life: 1, status: 'active', ...response })
    after.when(decideCheck(response, 950_000)).records()
  })

  it('stores RoomDestroyed without a cause if the room is gone', () => {
    const after = room.when(missingRoomCheck).records(destroyed(null), observed(false))
    after.is({ status: 'destroyed', destroyCause: null, destroyedAt: checkedAt })
  })

  it('starts tracking a room that is not in the ledger yet', () => {
    const after = given()
      .when(decideCheck({ owner: 'anna', info: { roomName: 'a' } }))
      .records(observed(true, 'anna', { roomName: 'a' }))
    after.is({ life: 1, origin: 'observed', owner: 'anna', createdAt: null, status: 'active' })
  })

  it('stores only RoomObserved and starts a new broadcast when a destroyed room reappears', () => {
    const check = room.and(destroyed().at(5000)).when(decideCheck({ owner: 'ben', info: { roomName: 'b' } }))
    check.records(observed(true, 'ben', { roomName: 'b' })).is({ life: 2, origin: 'observed', owner: 'ben', info: { roomName: 'b' } })
  })

  it('stores nothing when the same reconciliation result is processed twice', () => {
    const check = decideCheck({ owner: 'ben' })
    room.when(check).records(ownerChanged('anna', 'ben'), observed(true, 'ben')).when(check).records()
  })
})

describe('the lower time bound (occurredAfter) of a change found by reconciliation', () => {
  const getLowerBounds = (response: Parameters<typeof decideCheck>[0], ...events: readonly RoomEvent[]) =>
    Object.fromEntries(
      room
        .and(...events)
        .when(decideCheck(response))
        .decided.map(({ event, metadata }) => [event.type, metadata.occurredAfter]),
    )
  const renamed = updated({ roomName: 'b' }).at(4000)

  it('is the time of the last event that reported the owner', () => {
    const otherEvents = [renamed, observed(true, undefined, { roomName: 'b' }).at(5000)]
    expect(getLowerBounds({ owner: 'ben' }, ...otherEvents).OwnerChanged).toBe(at(0))
    expect(getLowerBounds({ owner: 'ben' }, ownerChanged('anna', 'eva').at(3000), ...otherEvents).OwnerChanged).toBe(at(3000))
    expect(getLowerBounds({ owner: 'ben' }, observed(true, 'anna').at(6000), ...otherEvents).OwnerChanged).toBe(at(6000))
  })
  it('is the time of the last event that reported the changed field', () => {
    const otherEvents = [renamed, ownerChanged('anna', 'ben').at(5000)]
    expect(getLowerBounds({ info: { category: [2] } }, ...otherEvents).RoomUpdated).toBe(at(0))
    expect(getLowerBounds({ info: { roomName: 'c' } }, ...otherEvents).RoomUpdated).toBe(at(4000))
  })
  it('is the earliest lower bound of any changed field if several fields changed', () => {
    expect(getLowerBounds({ info: { roomName: 'c', category: [2], notice: 'n' } }, renamed).RoomUpdated).toBe(at(0))
  })
  it('is omitted if the room was unknown', () => {
    expect(
      given()
        .when(decideCheck({}))
        .decided.map(({ metadata }) => metadata.occurredAfter),
    ).toEqual([undefined])
  })
  it('is the time of the last event of any type if the room has disappeared or reappeared', () => {
    expect(getLowerBounds({ exists: false }, renamed).RoomDestroyed).toBe(at(4000))
    expect(getLowerBounds({}, renamed, destroyed().at(6000)).RoomObserved).toBe(at(6000))
  })
})

describe('a reconciliation check that resolves an operation', () => {
  const buildRequest = (type: Parameters<typeof requested>[0], parameters: object): RoomEvent => requested(type, 'op', parameters, 1000)
  /** Adds events to an existing room, then runs a check for the operation. */
  const resolveOperation = (events: readonly RoomEvent[], response: Partial<Observation>, scenario = room) => {
    const check = scenario.and(...events).when(decideCheck({ ...response, operationId: 'op' }))
    const { operations, life } = check.records(...check.decided.map(({ event }) => event)).state
    return { decided: check.decided.map(({ event, metadata }) => [event.type, metadata.operationId]), operation: operations[0]!, life }
  }

  it('follows the changes that it shows, if they happened during its read', () => {
    const changed = room.and(
      buildRequest('RoomDestroyRequested', {}),
      updated({ roomName: 'b' }).at(900_100),
      ownerChanged('anna', 'ben').at(900_200),
    )

    const { decided } = changed.when(
      decideCheck({ owner: 'ben', info: { roomName: 'b', notice: 'n' }, knownRevision: 0, operationId: 'op' }),
    )

    expect(decided).toMatchObject([{ event: { type: 'RoomObserved' }, metadata: { occurredAt: at(900_201) } }])
  })

  it('is stored if it shows the last of two changes during its read', () => {
    const changed = room.and(updated({ roomName: 'b' }).at(900_100), updated({ roomName: 'c' }).at(900_200))

    const { decided } = changed.when(decideCheck({ owner: 'ben', info: { roomName: 'c' }, knownRevision: room.state.factRevision }))

    expect(decided.map(({ event }) => event.type)).toEqual(['OwnerChanged', 'RoomObserved'])
  })

  it('is not stored if it shows the first of two simultaneous owner changes during its read', () => {
    const changed = room.and(ownerChanged('ben', 'carla').at(900_100), ownerChanged('anna', 'ben').at(900_100))

    changed.when(decideCheck({ owner: 'ben', isRequired: true, knownRevision: room.state.factRevision })).records()
  })

  it('links its RoomUpdated and RoomObserved events to an update command for which no callback arrived', () => {
    const earlierCheck = observed(true, 'anna', { notice: 'before' }).at(500)
    const { decided, operation } = resolveOperation([earlierCheck, buildRequest('RoomUpdateRequested', { notice: 'n' }), accepted('op')], {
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

  it('confirms a no-op update using only the RoomObserved event', () => {
    const { decided, operation } = resolveOperation([buildRequest('RoomUpdateRequested', { roomName: 'a' })], { info: { roomName: 'a' } })
    expect(decided).toEqual([['RoomObserved', 'op']])
    expect(operation).toMatchObject({ status: 'confirmed', seen: ['roomName'] })
  })

  it('lists a field as unverified if the response omits it', () => {
    const { operation } = resolveOperation([buildRequest('RoomUpdateRequested', { roomName: 'a', notice: 'n' })], {
      info: { roomName: 'a' },
    })
    expect(operation).toMatchObject({ status: 'confirmed', confirmation: { unverified: ['notice'] } })
  })

  it('confirms an owner change with the OwnerChanged event', () => {
    const { decided, operation } = resolveOperation([buildRequest('OwnerChangeRequested', { newOwner: 'ben' })], { owner: 'ben' })
    expect(decided).toEqual([
      ['OwnerChanged', 'op'],
      ['RoomObserved', 'op'],
    ])
    expect(operation).toMatchObject({ status: 'confirmed', confirmation: { eventId: 'check-900000-OwnerChanged' } })
  })

  it('confirms an accepted owner change as unverified if the room is gone, and does not link RoomDestroyed to the operation', () => {
    const { decided, operation } = resolveOperation([buildRequest('OwnerChangeRequested', { newOwner: 'ben' }), accepted('op')], {
      exists: false,
    })
    expect(decided).toEqual([
      ['OwnerChanged', 'op'],
      ['RoomDestroyed', undefined],
      ['RoomObserved', 'op'],
    ])
    expect(operation).toMatchObject({ status: 'confirmed', seen: [], confirmation: { attribution: 'ambiguous', unverified: ['newOwner'] } })
  })

  it('confirms a create command and starts tracking the room', () => {
    const response = { owner: 'anna', info: { roomName: 'a' } }
    const { operation, life: after } = resolveOperation(
      [buildRequest('RoomCreationRequested', { owner: 'anna', roomName: 'a' })],
      response,
      given(),
    )
    expect([operation.status, after]).toEqual(['confirmed', expect.objectContaining({ origin: 'observed', owner: 'anna' })])
    expect(operation.confirmation).not.toHaveProperty('unverified')
  })

  it.each([
    ['a known', room, ['RoomDestroyed', 'RoomObserved']],
    ['an unknown', given(), ['RoomObserved']],
  ])('confirms a destroy command if the vendor no longer has the room (%s room)', (_, scenario, types) => {
    const { decided, operation } = resolveOperation([buildRequest('RoomDestructionRequested', {})], { exists: false }, scenario)
    expect(decided).toEqual(types.map((type) => [type, 'op']))
    expect(operation).toMatchObject({ status: 'confirmed', confirmation: { source: 'reconciliation' } })
    expect(operation.confirmation).not.toHaveProperty('unverified')
  })
})
