import { describe, expect, it } from 'vitest'
import { foldRoom, isAsRequested, type Fact, type RoomEvent } from '../src/index.js'
import {
  observedMissing,
  destroyedWithLastInfo,
  recordedCheck,
  acceptedOperationEvents,
  foldOperation,
  defaultParameters,
  toObservation,
  observedPresent,
  type RequestType,
} from './operation-fixtures.js'
import {
  accepted,
  adminsChanged,
  at,
  created,
  destroyed,
  fact,
  observed,
  getOperation,
  ownerChanged,
  recorded,
  requested,
  updated,
} from './fixtures.js'

const renamed = observed(true, 'anna', { roomName: 'c', category: [2] })

/** What was told, the look, and what is then not verified; `null`: it proves nothing. */
const proofs: [string, RequestType, Fact, Fact, readonly string[] | null][] = [
  ['a create of the room that is there', 'RoomDestructionRequested', created('anna'), observedPresent, ['destroyed']],
  ['its destroy', 'RoomDestructionRequested', destroyed('DestroyBySystem'), observedPresent, ['destroyed']],
  ['an update', 'RoomDestructionRequested', updated({ roomName: 'x' }), observedPresent, null],
  ['its destroy', 'RoomCreationRequested', destroyed(), observedMissing, ['owner', 'roomName']],
  ['its administrators', 'RoomCreationRequested', adminsChanged('add', 'ben'), observedMissing, ['owner', 'roomName']],
  ['a create as asked', 'RoomCreationRequested', created('anna', { roomName: 'a' }), observedMissing, ['owner', 'roomName']],
  ['a create of another', 'RoomCreationRequested', created('eva'), observedMissing, null],
  ['that it is gone', 'RoomCreationRequested', observed(false), observedMissing, null],
  ['a later name', 'RoomCreationRequested', updated({ roomName: 'b' }), observed(true, 'anna', { roomName: 'b' }), ['roomName']],
  ['a change from its owner', 'RoomCreationRequested', ownerChanged('anna', 'eva'), observed(true, 'eva'), ['owner', 'roomName']],
  ['a change from another', 'RoomCreationRequested', ownerChanged('ben', 'eva'), observed(true, 'eva'), null],
  ['a change from the new owner', 'OwnerChangeRequested', ownerChanged('ben', 'eva'), observed(true, 'eva'), ['newOwner']],
  ['a change to the new owner', 'OwnerChangeRequested', ownerChanged('anna', 'ben'), observedPresent, ['newOwner']],
  ['a change from the old owner', 'OwnerChangeRequested', ownerChanged('anna', 'eva'), observed(true, 'eva'), null],
  ['the new owner as the last', 'OwnerChangeRequested', destroyedWithLastInfo({ owner: 'ben' }), observedMissing, ['newOwner']],
  ['the old owner as the last', 'OwnerChangeRequested', destroyedWithLastInfo({ owner: 'anna' }), observedMissing, null],
  ['an end without a word', 'OwnerChangeRequested', destroyed(), observedMissing, ['newOwner']],
  ['another life', 'OwnerChangeRequested', created('eva'), observed(true, 'eva'), ['newOwner']],
  [
    'the values as the last',
    'RoomUpdateRequested',
    destroyedWithLastInfo({ roomName: 'a', category: [1] }),
    observedMissing,
    ['roomName', 'category'],
  ],
  ['one of the values as the last', 'RoomUpdateRequested', destroyedWithLastInfo({ roomName: 'a', category: [] }), observedMissing, null],
  ['the values, by another', 'RoomUpdateRequested', updated({ roomName: 'a', category: [1] }), renamed, ['roomName', 'category']],
]

describe('what facts have said of an operation since it was requested', () => {
  it.each(proofs)(
    'given %s (%s) reported as %j, when the look shows %j, then what is unverified is %j',
    (_, kind, told, seen, unverified) => {
      const events = [...acceptedOperationEvents(kind), fact(told, 20_000), recordedCheck(seen)]
      const { status, confirmation, cause } = foldOperation(events)
      expect([status, cause, confirmation?.unverified]).toEqual(
        unverified ? ['confirmed', null, unverified] : ['rejected', 'accepted-but-not-done', undefined],
      )
    },
  )

  it.each([
    ['happened before the request', 5000, {}],
    ['has only the time of its receipt', 20_000, { timeSource: 'received' }],
    ['has a time that cannot be', 3_600_000, { recordedAt: at(20_000) }],
  ] as const)('given a create that %s, then it shows nothing of a destroy', (_, ms, metadata) => {
    const events = [
      ...acceptedOperationEvents('RoomDestructionRequested'),
      created('anna').at(ms, metadata),
      recordedCheck(observedPresent),
    ]
    expect(foldOperation(events)).toMatchObject({ status: 'rejected', cause: 'accepted-but-not-done' })
  })

  const found = { source: 'reconciliation', timeSource: 'observed' } as const
  it.each<[RequestType, Fact, Fact, readonly string[] | null]>([
    // The owner before is what the ledger believed.
    ['OwnerChangeRequested', ownerChanged('ben', 'eva'), observed(true, 'eva'), null],
    // Its end is what the look itself found.
    ['OwnerChangeRequested', destroyed(null), observedMissing, null],
    // Of a life before, the end of which had been lost.
    ['RoomCreationRequested', destroyed(null), observedMissing, null],
    ['RoomCreationRequested', updated({ roomName: 'b' }), observed(true, 'anna', { roomName: 'b' }), null],
    ['OwnerChangeRequested', observed(true, 'ben'), observedPresent, ['newOwner']],
    ['OwnerChangeRequested', observedMissing, observedMissing, null],
  ])('given a %s, when %j was found by a look, and the next shows %j', (kind, one, seen, unverified) => {
    const { status, confirmation } = foldOperation([...acceptedOperationEvents(kind), fact(one, 20_000, found), recordedCheck(seen)])
    expect([status, confirmation?.unverified]).toEqual(unverified ? ['confirmed', unverified] : ['rejected', undefined])
  })

  it('given the new owner in a life that began since, in whatever order that is reported, then it shows nothing', () => {
    const later = [
      ownerChanged('anna', 'eva').at(15_000),
      destroyed().at(20_000),
      created('ben').at(30_000),
      ownerChanged('ben', 'eva').at(40_000),
    ]
    for (const order of [later, later.toReversed()]) {
      const told = order.map((one) => recorded({ type: one.type, data: one.data } as Fact, one.metadata))
      expect(
        foldOperation([...acceptedOperationEvents('OwnerChangeRequested'), ...told, recordedCheck(observed(true, 'eva'))]),
      ).toMatchObject({ status: 'rejected' })
    }
  })

  const secondOf = (kind: RequestType, vendor = { errorCode: 0 }): RoomEvent[] => [
    requested(kind, 'second', defaultParameters[kind], 20_000),
    recorded({ type: 'RequestAccepted', data: { operationId: 'second', vendor } }, { source: 'command', recordedAt: at(21_000) }),
  ]
  it.each([
    ['RoomCreationRequested', 'RoomDestructionRequested', observedMissing, { errorCode: 0 }, 'confirmed'],
    ['RoomCreationRequested', 'RoomUpdateRequested', observedMissing, { errorCode: 0 }, 'confirmed'],
    ['RoomCreationRequested', 'RoomCreationRequested', observedMissing, { errorCode: 0 }, 'rejected'],
    ['RoomDestructionRequested', 'RoomCreationRequested', observedPresent, { errorCode: 0 }, 'confirmed'],
    // The id was taken, by a room that was as asked.
    ['RoomDestructionRequested', 'RoomCreationRequested', observedPresent, { errorCode: 100010 }, 'rejected'],
    ['RoomDestructionRequested', 'RoomUpdateRequested', observedPresent, { errorCode: 0 }, 'rejected'],
    ['OwnerChangeRequested', 'RoomDestructionRequested', observedMissing, { errorCode: 0 }, 'confirmed'],
    ['OwnerChangeRequested', 'RoomDestructionRequested', observedPresent, { errorCode: 0 }, 'rejected'],
  ] as const)(
    'given a %s and then the OK to a %s, when the look shows %j, with %j, then the first is %s',
    (first, second, seen, vendor, status) => {
      const events = [...acceptedOperationEvents(first), ...secondOf(second, vendor), recordedCheck(seen)]
      expect(foldOperation(events).status).toBe(status)
      // The OK to an earlier command shows nothing of a later one.
      const [other, ok] = secondOf(second, vendor)
      const earlier = [other!, ...acceptedOperationEvents(first), ok!, recordedCheck(seen)]
      expect(foldOperation(earlier).status).toBe('rejected')
    },
  )
})

describe('what later commands of ours explain', () => {
  /** Two commands of one kind and the outcome of the second. */
  const two = (kind: RequestType, first: object, second: object, outcome: RoomEvent[] = [accepted('second', 21_000)]): RoomEvent[] => [
    ...acceptedOperationEvents(kind, first),
    requested(kind, 'second', second, 20_000),
    ...outcome,
  ]
  const refused = recorded({ type: 'RequestRejected', data: { operationId: 'second', vendor: { errorCode: 100006 } } })
  const renames = (outcome?: RoomEvent[]): RoomEvent[] => two('RoomUpdateRequested', { roomName: 'b' }, { roomName: 'c' }, outcome)
  const changes = (...more: RoomEvent[]): RoomEvent[] => [
    ...two('OwnerChangeRequested', { newOwner: 'ben' }, { newOwner: 'carla' }),
    ...more,
  ]
  const told = (from: string, to: string): RoomEvent => ownerChanged(from, to).at(22_000, { operationId: 'second' })
  const third = requested('OwnerChangeRequested', 'third', { newOwner: 'dora' }, 30_000)
  const named = (roomName: string): Fact => observed(true, 'anna', { roomName })

  it.each<[string, readonly RoomEvent[], Fact, readonly string[] | null]>([
    ['a name that it gave', renames(), named('c'), ['roomName']],
    ['a name that it asked for, without an answer yet', renames([]), named('c'), ['roomName']],
    ['a name that it was refused', renames([refused]), named('c'), null],
    ['a name that neither gave', renames(), named('a'), null],
    ['a name of another field', two('RoomUpdateRequested', { roomName: 'b' }, { coverUrl: 'c' }), named('c'), null],
    ['an owner that it gave', changes(), observed(true, 'carla'), ['newOwner']],
    ['an owner that it gave, and the vendor names another one before', changes(told('anna', 'carla')), observed(true, 'carla'), null],
    ['an owner that it gave, and the vendor names the first before', changes(told('ben', 'carla')), observed(true, 'carla'), ['newOwner']],
    ['an owner of a third, before whom the second was', changes(third, told('carla', 'dora')), observed(true, 'dora'), ['newOwner']],
    ['an owner of a third, before whom another was', changes(third, told('eva', 'dora')), observed(true, 'dora'), null],
  ])('given that the look shows %s', (_, events, seen, unverified) => {
    const { status, confirmation } = foldOperation([...events, recordedCheck(seen)])
    expect([status, confirmation?.unverified]).toEqual(unverified ? ['confirmed', unverified] : ['rejected', undefined])
  })

  it('given a create and a later name, or a destroy without an answer, then they explain what is seen of it', () => {
    const rename = requested('RoomUpdateRequested', 'second', { roomName: 'c' }, 20_000)
    const destroy = requested('RoomDestructionRequested', 'second', {}, 20_000)
    const create = acceptedOperationEvents('RoomCreationRequested')
    expect(foldOperation([...create, rename, recordedCheck(named('c'))]).confirmation?.unverified).toEqual(['roomName'])
    expect(foldOperation([...create, rename, recordedCheck(observed(true, 'eva', { roomName: 'c' }))]).status).toBe('rejected')
    expect(foldOperation([...create, destroy, recordedCheck(observedMissing)]).confirmation?.unverified).toEqual(['owner', 'roomName'])
    expect(foldOperation([...create, rename, recordedCheck(observedMissing)]).status).toBe('rejected')
  })

  it('given the same of an earlier one, then it explains nothing', () => {
    const [first, second, ...rest] = [
      requested('OwnerChangeRequested', 'second', { newOwner: 'carla' }, 9000),
      ...acceptedOperationEvents('OwnerChangeRequested'),
    ]
    expect(foldOperation([second!, first!, ...rest, recordedCheck(observed(true, 'carla'))]).status).toBe('rejected')
  })

  it('given one whose outcome was never clear, then nothing explains that it was done', () => {
    const [before, request] = acceptedOperationEvents('OwnerChangeRequested')
    const state = foldRoom([before!, request!, requested('OwnerChangeRequested', 'second', { newOwner: 'carla' }, 20_000)])
    expect(isAsRequested(getOperation(state, 'op'), toObservation(observed(true, 'carla')))).toBe(false)
    const over = foldRoom([before!, request!, destroyed().at(20_000)])
    expect(isAsRequested(getOperation(over, 'op'), toObservation(observedMissing))).toBe(false)
  })

  it.each([
    ['RoomDestructionRequested', created('eva'), observedPresent, true],
    ['RoomDestructionRequested', updated({ roomName: 'x' }), observedPresent, false],
    ['OwnerChangeRequested', ownerChanged('ben', 'eva'), observed(true, 'eva'), true],
  ] as const)(
    'given a %s whose outcome was never clear, when %j is reported, then a look that shows %j proves it: %j',
    (kind, one, seen, proven) => {
      const [before, request] = acceptedOperationEvents(kind)
      const state = foldRoom([before!, request!, fact(one, 20_000)])
      expect(isAsRequested(getOperation(state, 'op'), toObservation(seen))).toBe(proven)
    },
  )
})
