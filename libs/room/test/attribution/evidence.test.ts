import { describe, expect, it } from 'vitest'
import { foldRoom, matchesRequestedState, type Fact, type RoomEvent } from '../../src/index.js'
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
} from '../support/operation-fixtures.js'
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
} from '../support/fixtures.js'

const observedRenamed = observed(true, 'anna', { roomName: 'c', category: [2] })

/** Each row has a label, the request, a later fact, the check's result, and the unverified fields (`null` if the operation is rejected). */
const evidenceCases: [string, RequestType, Fact, Fact, readonly string[] | null][] = [
  ['a later create', 'RoomDestructionRequested', created('anna'), observedPresent, ['destroyed']],
  ['a destroy by the system', 'RoomDestructionRequested', destroyed('DestroyBySystem'), observedPresent, ['destroyed']],
  ['an update', 'RoomDestructionRequested', updated({ roomName: 'x' }), observedPresent, null],
  ['a later destroy', 'RoomCreationRequested', destroyed(), observedMissing, ['owner', 'roomName']],
  ['an administrator change', 'RoomCreationRequested', adminsChanged('add', 'ben'), observedMissing, ['owner', 'roomName']],
  ['a create as requested', 'RoomCreationRequested', created('anna', { roomName: 'a' }), observedMissing, ['owner', 'roomName']],
  ['a create with a different owner', 'RoomCreationRequested', created('eva'), observedMissing, null],
  ['an earlier check that found no room', 'RoomCreationRequested', observed(false), observedMissing, null],
  ['a later rename', 'RoomCreationRequested', updated({ roomName: 'b' }), observed(true, 'anna', { roomName: 'b' }), ['roomName']],
  ['a change from the requested owner', 'RoomCreationRequested', ownerChanged('anna', 'eva'), observed(true, 'eva'), ['owner', 'roomName']],
  ['a change from a different owner', 'RoomCreationRequested', ownerChanged('ben', 'eva'), observed(true, 'eva'), null],
  ['a change from the new owner', 'OwnerChangeRequested', ownerChanged('ben', 'eva'), observed(true, 'eva'), ['newOwner']],
  ['a change to the new owner', 'OwnerChangeRequested', ownerChanged('anna', 'ben'), observedPresent, ['newOwner']],
  ['a change from the old owner', 'OwnerChangeRequested', ownerChanged('anna', 'eva'), observed(true, 'eva'), null],
  ['a destroy that lists the new owner', 'OwnerChangeRequested', destroyedWithLastInfo({ owner: 'ben' }), observedMissing, ['newOwner']],
  ['a destroy that lists the old owner', 'OwnerChangeRequested', destroyedWithLastInfo({ owner: 'anna' }), observedMissing, null],
  ['a destroy without final values', 'OwnerChangeRequested', destroyed(), observedMissing, ['newOwner']],
  ['a re-created room', 'OwnerChangeRequested', created('eva'), observed(true, 'eva'), ['newOwner']],
  [
    'a destroy that lists the requested values',
    'RoomUpdateRequested',
    destroyedWithLastInfo({ roomName: 'a', category: [1] }),
    observedMissing,
    ['roomName', 'category'],
  ],
  [
    'a destroy that lists only one requested value',
    'RoomUpdateRequested',
    destroyedWithLastInfo({ roomName: 'a', category: [] }),
    observedMissing,
    null,
  ],
  [
    'the same update by someone else',
    'RoomUpdateRequested',
    updated({ roomName: 'a', category: [1] }),
    observedRenamed,
    ['roomName', 'category'],
  ],
]

describe('confirming or rejecting an operation based on later events', () => {
  it.each(evidenceCases)(
    'confirms an operation despite a mismatch only if a later event proves that it took effect (event: %s, request: %s)',
    (_, kind, laterFact, observation, unverified) => {
      const events = [...acceptedOperationEvents(kind), fact(laterFact, 20_000), recordedCheck(observation)]
      const { status, confirmation, cause } = foldOperation(events)
      expect([status, cause, confirmation?.unverified]).toEqual(
        unverified ? ['confirmed', null, unverified] : ['rejected', 'accepted-but-not-done', undefined],
      )
    },
  )

  it.each([
    ['occurred before the request', 5000, {}],
    ['has only a receipt time', 20_000, { timeSource: 'received' }],
    ['has an implausible timestamp', 3_600_000, { recordedAt: at(20_000) }],
  ] as const)('rejects a destroy command if the only evidence of success is a RoomCreated event that %s', (_, ms, metadata) => {
    const events = [
      ...acceptedOperationEvents('RoomDestructionRequested'),
      created('anna').at(ms, metadata),
      recordedCheck(observedPresent),
    ]
    expect(foldOperation(events)).toMatchObject({ status: 'rejected', cause: 'accepted-but-not-done' })
  })

  const reconciliationMetadata = { source: 'reconciliation', timeSource: 'observed' } as const
  it.each<[RequestType, Fact, Fact, readonly string[] | null]>([
    // The previous owner is only the ledger's assumption.
    ['OwnerChangeRequested', ownerChanged('ben', 'eva'), observed(true, 'eva'), null],
    // The ledger only inferred this `RoomDestroyed` event from the reconciliation check.
    ['OwnerChangeRequested', destroyed(null), observedMissing, null],
    // This `RoomDestroyed` event may belong to an earlier broadcast whose destroy callback was lost.
    ['RoomCreationRequested', destroyed(null), observedMissing, null],
    ['RoomCreationRequested', updated({ roomName: 'b' }), observed(true, 'anna', { roomName: 'b' }), null],
    ['OwnerChangeRequested', observed(true, 'ben'), observedPresent, ['newOwner']],
    ['OwnerChangeRequested', observedMissing, observedMissing, null],
  ])(
    'does not count events inferred by reconciliation as proof of success (request: %s, earlier event: %j, latest check: %j)',
    (kind, reportedFact, observation, unverified) => {
      const { status, confirmation } = foldOperation([
        ...acceptedOperationEvents(kind),
        fact(reportedFact, 20_000, reconciliationMetadata),
        recordedCheck(observation),
      ])
      expect([status, confirmation?.unverified]).toEqual(unverified ? ['confirmed', unverified] : ['rejected', undefined])
    },
  )

  it('rejects an owner change if the requested account becomes the owner only after the room is re-created', () => {
    const laterFacts = [
      ownerChanged('anna', 'eva').at(15_000),
      destroyed().at(20_000),
      created('ben').at(30_000),
      ownerChanged('ben', 'eva').at(40_000),
    ]
    for (const order of [laterFacts, laterFacts.toReversed()]) {
      const laterEvents = order.map((reportedFact) =>
        recorded({ type: reportedFact.type, data: reportedFact.data } as Fact, reportedFact.metadata),
      )
      expect(
        foldOperation([...acceptedOperationEvents('OwnerChangeRequested'), ...laterEvents, recordedCheck(observed(true, 'eva'))]),
      ).toMatchObject({ status: 'rejected' })
    }
  })

  const buildSecondCommand = (kind: RequestType, vendor = { errorCode: 0 }): RoomEvent[] => [
    requested(kind, 'second', defaultParameters[kind], 20_000),
    recorded({ type: 'RequestAccepted', data: { operationId: 'second', vendor } }, { source: 'command', recordedAt: at(21_000) }),
  ]
  it.each([
    ['RoomCreationRequested', 'RoomDestructionRequested', observedMissing, { errorCode: 0 }, 'confirmed'],
    ['RoomCreationRequested', 'RoomUpdateRequested', observedMissing, { errorCode: 0 }, 'confirmed'],
    ['RoomCreationRequested', 'RoomCreationRequested', observedMissing, { errorCode: 0 }, 'rejected'],
    ['RoomDestructionRequested', 'RoomCreationRequested', observedPresent, { errorCode: 0 }, 'confirmed'],
    // The room ID was already in use by a room that matched the request.
    ['RoomDestructionRequested', 'RoomCreationRequested', observedPresent, { errorCode: 100010 }, 'rejected'],
    ['RoomDestructionRequested', 'RoomUpdateRequested', observedPresent, { errorCode: 0 }, 'rejected'],
    ['OwnerChangeRequested', 'RoomDestructionRequested', observedMissing, { errorCode: 0 }, 'confirmed'],
    ['OwnerChangeRequested', 'RoomDestructionRequested', observedPresent, { errorCode: 0 }, 'rejected'],
  ] as const)(
    'resolves %s correctly when it is followed by %s (observed: %j, response: %j, expected: %s)',
    (first, second, observation, vendor, status) => {
      const events = [...acceptedOperationEvents(first), ...buildSecondCommand(second, vendor), recordedCheck(observation)]
      expect(foldOperation(events).status).toBe(status)
      // The acceptance of an earlier command is no evidence for a later one.
      const [secondRequest, secondAcceptance] = buildSecondCommand(second, vendor)
      const reorderedEvents = [secondRequest!, ...acceptedOperationEvents(first), secondAcceptance!, recordedCheck(observation)]
      expect(foldOperation(reorderedEvents).status).toBe('rejected')
    },
  )
})

describe('confirming or rejecting an operation based on later commands', () => {
  /** Builds two commands of the same kind, and the outcome of the second. */
  const buildTwoCommands = (
    kind: RequestType,
    first: object,
    second: object,
    outcome: RoomEvent[] = [accepted('second', 21_000)],
  ): RoomEvent[] => [...acceptedOperationEvents(kind, first), requested(kind, 'second', second, 20_000), ...outcome]
  const rejection = recorded({ type: 'RequestRejected', data: { operationId: 'second', vendor: { errorCode: 100006 } } })
  const buildTwoRenames = (outcome?: RoomEvent[]): RoomEvent[] =>
    buildTwoCommands('RoomUpdateRequested', { roomName: 'b' }, { roomName: 'c' }, outcome)
  const buildTwoOwnerChanges = (...laterEvents: RoomEvent[]): RoomEvent[] => [
    ...buildTwoCommands('OwnerChangeRequested', { newOwner: 'ben' }, { newOwner: 'carla' }),
    ...laterEvents,
  ]
  const ownerChangeCallback = (from: string, to: string): RoomEvent => ownerChanged(from, to).at(22_000, { operationId: 'second' })
  const thirdRequest = requested('OwnerChangeRequested', 'third', { newOwner: 'dora' }, 30_000)
  const observedWithName = (roomName: string): Fact => observed(true, 'anna', { roomName })

  it.each<[string, readonly RoomEvent[], Fact, readonly string[] | null]>([
    ['the name from an accepted later command', buildTwoRenames(), observedWithName('c'), ['roomName']],
    ['the name from a later command that has no response yet', buildTwoRenames([]), observedWithName('c'), ['roomName']],
    ['the name from a rejected later command', buildTwoRenames([rejection]), observedWithName('c'), null],
    ['a name that neither command requested', buildTwoRenames(), observedWithName('a'), null],
    [
      'a value that the later command set in another field',
      buildTwoCommands('RoomUpdateRequested', { roomName: 'b' }, { coverUrl: 'c' }),
      observedWithName('c'),
      null,
    ],
    ['the owner from a later command', buildTwoOwnerChanges(), observed(true, 'carla'), ['newOwner']],
    [
      'the owner from a later command, whose callback reports a different previous owner',
      buildTwoOwnerChanges(ownerChangeCallback('anna', 'carla')),
      observed(true, 'carla'),
      null,
    ],
    [
      "the owner from a later command, whose callback reports the first command's owner",
      buildTwoOwnerChanges(ownerChangeCallback('ben', 'carla')),
      observed(true, 'carla'),
      ['newOwner'],
    ],
    [
      "the owner from a third command, preceded by the second command's owner",
      buildTwoOwnerChanges(thirdRequest, ownerChangeCallback('carla', 'dora')),
      observed(true, 'dora'),
      ['newOwner'],
    ],
    [
      'the owner from a third command, preceded by an unrelated owner',
      buildTwoOwnerChanges(thirdRequest, ownerChangeCallback('eva', 'dora')),
      observed(true, 'dora'),
      null,
    ],
  ])(
    'confirms a command whose requested value is not in the room only if a later command could have overwritten it (the room has %s)',
    (_, events, observation, unverified) => {
      const { status, confirmation } = foldOperation([...events, recordedCheck(observation)])
      expect([status, confirmation?.unverified]).toEqual(unverified ? ['confirmed', unverified] : ['rejected', undefined])
    },
  )

  it('confirms a create command even if a later command has renamed or destroyed the room', () => {
    const rename = requested('RoomUpdateRequested', 'second', { roomName: 'c' }, 20_000)
    const destroy = requested('RoomDestructionRequested', 'second', {}, 20_000)
    const create = acceptedOperationEvents('RoomCreationRequested')
    expect(foldOperation([...create, rename, recordedCheck(observedWithName('c'))]).confirmation?.unverified).toEqual(['roomName'])
    expect(foldOperation([...create, rename, recordedCheck(observed(true, 'eva', { roomName: 'c' }))]).status).toBe('rejected')
    expect(foldOperation([...create, destroy, recordedCheck(observedMissing)]).confirmation?.unverified).toEqual(['owner', 'roomName'])
    expect(foldOperation([...create, rename, recordedCheck(observedMissing)]).status).toBe('rejected')
  })

  it('rejects an operation if the room still has the value that an earlier command requested', () => {
    const [first, second, ...rest] = [
      requested('OwnerChangeRequested', 'second', { newOwner: 'carla' }, 9000),
      ...acceptedOperationEvents('OwnerChangeRequested'),
    ]
    expect(foldOperation([second!, first!, ...rest, recordedCheck(observed(true, 'carla'))]).status).toBe('rejected')
  })

  it('does not assume success for an operation that the vendor never accepted', () => {
    const [creation, request] = acceptedOperationEvents('OwnerChangeRequested')
    const state = foldRoom([creation!, request!, requested('OwnerChangeRequested', 'second', { newOwner: 'carla' }, 20_000)])
    expect(matchesRequestedState(getOperation(state, 'op'), toObservation(observed(true, 'carla')))).toBe(false)
    const destroyedState = foldRoom([creation!, request!, destroyed().at(20_000)])
    expect(matchesRequestedState(getOperation(destroyedState, 'op'), toObservation(observedMissing))).toBe(false)
  })

  it.each([
    ['RoomDestructionRequested', created('eva'), observedPresent, true],
    ['RoomDestructionRequested', updated({ roomName: 'x' }), observedPresent, false],
    ['OwnerChangeRequested', ownerChanged('ben', 'eva'), observed(true, 'eva'), true],
  ] as const)(
    'uses later events to tell whether an unanswered command succeeded (request: %s, event: %j, check: %j, expected: %j)',
    (kind, reportedFact, observation, isProven) => {
      const [creation, request] = acceptedOperationEvents(kind)
      const state = foldRoom([creation!, request!, fact(reportedFact, 20_000)])
      expect(matchesRequestedState(getOperation(state, 'op'), toObservation(observation))).toBe(isProven)
    },
  )
})
