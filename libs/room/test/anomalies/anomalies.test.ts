import { describe, expect, it } from 'vitest'
import {
  accepted,
  adminsChanged,
  at,
  created,
  destroyed,
  fact,
  observed,
  ownerChanged,
  recorded,
  requested,
  updated,
} from '../support/fixtures.js'
import { findRoomAnomalies, foldRoom, type RoomEvent } from '../../src/index.js'
import { account, apiClient, findAnomaliesOfKind, addMilliseconds, system } from './fixtures.js'

describe('the owner-gap anomaly', () => {
  const chain = [
    fact(created('anna'), 0, {}, { id: 'create' }),
    fact(ownerChanged('anna', 'ben'), 1000, {}, { id: 'to-ben' }),
    fact(ownerChanged('carla', 'dora'), 3000, { recordedAt: at(3100) }, { id: 'to-dora' }),
  ]

  it('is reported when an owner change has an unexpected previous owner, and cites the last two owner events as evidence', () => {
    expect(findAnomaliesOfKind('owner-gap', chain)).toEqual([
      {
        kind: 'owner-gap',
        roomId: 'r',
        life: 1,
        occurredAt: at(3000),
        recordedAt: at(3100),
        knownAt: at(3100),
        expected: 'ben',
        found: 'carla',
        eventIds: ['to-ben', 'to-dora'],
      },
    ])
  })

  it('is no longer reported once the missing owner change arrives', () => {
    expect(findAnomaliesOfKind('owner-gap', [...chain, fact(ownerChanged('ben', 'carla'), 2000)])).toEqual([])
  })

  it("does not compare owners across a room's destruction and re-creation", () => {
    expect(findAnomaliesOfKind('owner-gap', [...chain.slice(0, 2), fact(destroyed(), 4000), fact(created('eve'), 5000)])).toEqual([])
  })
})

describe('the late-callback anomaly', () => {
  const delayedUpdate = (delayMs: number, overrides: object = {}) =>
    fact(updated({ roomName: 'x' }), 0, { recordedAt: addMilliseconds(at(0), delayMs), ...overrides })

  it.each([
    [60_000, 60_000, 0],
    [60_001, 60_000, 1],
    [1, 0, 1],
    [-2000, 0, 0],
  ])(
    'is reported only if the delay exceeds the threshold (delay: %i ms, threshold: %i ms, anomalies: %i)',
    (delayMs, thresholdMs, count) => {
      expect(findAnomaliesOfKind('late-callback', [delayedUpdate(delayMs)], thresholdMs)).toMatchObject(
        count === 0 ? [] : [{ delayMs, type: 'RoomUpdated' }],
      )
    },
  )

  const month = 30 * 86_400_000
  const importMetadata = (receivedAt?: string) => ({
    callback: { command: 'c', receivedFrom: 'import', bodySha256: '', contentSha256: '', body: '', ...(receivedAt && { receivedAt }) },
  })
  it.each([
    ['one second after the event', addMilliseconds(at(0), 1000), []],
    ['two minutes after the event', addMilliseconds(at(0), 120_000), [{ delayMs: 120_000 }]],
    ['at an unknown time', undefined, []],
  ])('is based on the original receipt time for an imported callback (received %s)', (_when, receivedAt, expected) => {
    expect(findAnomaliesOfKind('late-callback', [delayedUpdate(month, importMetadata(receivedAt))])).toMatchObject(expected)
  })

  it('ignores events that came from reconciliation', () => {
    expect(findAnomaliesOfKind('late-callback', [delayedUpdate(90_000, { source: 'reconciliation' })])).toEqual([])
  })
})

describe('the changed-after-destroy anomaly', () => {
  const destroyedRoomEvents = [fact(created('anna'), 0), fact(destroyed(), 1000, {}, { id: 'end' })]

  it('is reported when a destroyed room is updated, and cites the destroy and update events', () => {
    const events = [...destroyedRoomEvents, fact(updated({ roomName: 'x' }), 2000, { actor: account('ben') }, { id: 'odd' })]
    expect(findAnomaliesOfKind('changed-after-destroy', events)).toEqual([
      {
        kind: 'changed-after-destroy',
        roomId: 'r',
        life: 1,
        occurredAt: at(2000),
        recordedAt: at(2000),
        knownAt: at(2000),
        type: 'RoomUpdated',
        actor: account('ben'),
        destroyedAt: at(1000),
        eventIds: ['end', 'odd'],
      },
    ])
  })

  it('is reported when reconciliation finds that a destroyed room still exists', () => {
    const events = [...destroyedRoomEvents, fact(observed(true, 'anna'), 2000, { actor: system, source: 'reconciliation' }, { id: 'seen' })]
    expect(findAnomaliesOfKind('changed-after-destroy', events)).toMatchObject([
      { life: 1, type: 'RoomObserved', eventIds: ['end', 'seen'] },
    ])
  })

  it.each([
    ['a repeated destroy callback', [fact(destroyed('DestroyBySystem'), 2000)]],
    ['a check that finds no room', [fact(observed(false), 2000)]],
    ['changes to a re-created room', [fact(created('anna'), 2000), fact(updated({ roomName: 'y' }), 3000)]],
    ['a late change that occurred before the room was destroyed', [fact(updated({ roomName: 'y' }), 500)]],
  ])('is not reported for %s', (_, laterEvents) => {
    expect(findAnomaliesOfKind('changed-after-destroy', [...destroyedRoomEvents, ...laterEvents])).toEqual([])
  })
})

describe('the confirmed-by-reconciliation anomaly', () => {
  const request = requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 1000)
  const buildConfirmedOperation = (source: 'callback' | 'reconciliation'): RoomEvent[] => [
    fact(created('anna'), 0),
    request,
    accepted('op', 1100),
    fact(ownerChanged('anna', 'ben'), 9000, { source, operationId: 'op' }, { id: 'confirms' }),
  ]

  it('lists the request and the reconciliation event as evidence', () => {
    expect(findAnomaliesOfKind('confirmed-by-reconciliation', buildConfirmedOperation('reconciliation'))).toEqual([
      {
        kind: 'confirmed-by-reconciliation',
        roomId: 'r',
        occurredAt: at(9000),
        recordedAt: at(9000),
        knownAt: at(9000),
        operationId: 'op',
        operation: 'change-owner',
        requestedBy: { kind: 'apiKey', id: 'dashboard' },
        eventIds: [request.id, 'confirms'],
      },
    ])
  })

  it('lists the fields that reconciliation could not verify', () => {
    const updateRequest = requested('RoomUpdateRequested', 'op', { notice: 'n', roomName: 'x' }, 1000)
    const check = fact(observed(true, 'anna', { roomName: 'x' }), 9000, { source: 'reconciliation', operationId: 'op' })
    expect(
      findAnomaliesOfKind('confirmed-by-reconciliation', [fact(created('anna'), 0), updateRequest, accepted('op', 1100), check]),
    ).toMatchObject([{ operation: 'update-room', unverified: ['notice'] }])
  })

  it('ignores operations that are pending or were confirmed by a callback', () => {
    expect(findAnomaliesOfKind('confirmed-by-reconciliation', buildConfirmedOperation('callback'))).toEqual([])
    expect(findAnomaliesOfKind('confirmed-by-reconciliation', buildConfirmedOperation('reconciliation').slice(0, 3))).toEqual([])
  })
})

describe('the operator-new-to-room anomaly', () => {
  const updateBy = (accountId: string, ms: number, id = accountId) =>
    fact(updated({ roomName: id }), ms, { actor: account(accountId) }, { id })

  it("reports each new actor once, except for the room's first actor", () => {
    const events = [fact(created('anna'), 0), updateBy('ben', 1000), updateBy('anna', 2000, 'again'), updateBy('ben', 3000, 'ben-again')]
    expect(findAnomaliesOfKind('operator-new-to-room', events)).toEqual([
      {
        kind: 'operator-new-to-room',
        roomId: 'r',
        life: 1,
        occurredAt: at(1000),
        recordedAt: at(1000),
        knownAt: at(1000),
        type: 'RoomUpdated',
        actor: account('ben'),
        namedBefore: false,
        eventIds: ['ben'],
      },
    ])
  })

  it('reports a new account that re-creates the room', () => {
    const events = [
      fact(created('anna'), 0),
      fact(destroyed(), 1000),
      fact(created('ben'), 2000, { actor: account('ben') }, { id: 'second' }),
    ]
    expect(findAnomaliesOfKind('operator-new-to-room', events)).toMatchObject([{ life: 2, eventIds: ['second'] }])
  })

  it.each([
    ['became the owner', ownerChanged('anna', 'ben')],
    ['became an administrator', adminsChanged('add', 'ben')],
    ['was observed as the owner', observed(true, 'ben')],
  ])('sets namedBefore to true if the account previously %s', (_, earlierFact) => {
    const events = [fact(created('anna'), 0), fact(earlierFact, 1000), updateBy('ben', 2000)]
    expect(findAnomaliesOfKind('operator-new-to-room', events)).toMatchObject([{ actor: account('ben'), namedBefore: true }])
  })

  it('ignores system actors', () => {
    expect(findAnomaliesOfKind('operator-new-to-room', [fact(created('anna'), 0), fact(destroyed(), 1000, { actor: system })])).toEqual([])
  })

  it('treats the requester as the actor when an event confirms a request', () => {
    const baseRequest = requested('RoomCreationRequested', 'op', { owner: 'anna' }, 1000)
    const actorMetadata = { actor: apiClient('dashboard') }
    const request = { ...baseRequest, metadata: { ...baseRequest.metadata, ...actorMetadata } } as RoomEvent
    const confirmingFact = fact(created('anna'), 1100, { actor: apiClient('administrator'), operationId: 'op' })
    expect(findAnomaliesOfKind('operator-new-to-room', [request, confirmingFact])).toEqual([])
    // Someone else uses the admin account that is reserved for this service.
    const other = fact(updated({ roomName: 'x' }), 2000, { actor: apiClient('administrator') }, { id: 'other' })
    expect(findAnomaliesOfKind('operator-new-to-room', [request, confirmingFact, other])).toMatchObject([
      { actor: apiClient('administrator'), eventIds: ['other'] },
    ])
  })

  it('includes the person on whose behalf a request was made', () => {
    const request = recorded(
      {
        type: 'RoomDestructionRequested',
        data: { operationId: 'op', roomId: 'r', parameters: {}, requestedBy: { kind: 'apiKey', id: 'dashboard', onBehalfOf: 'eve' } },
      },
      { actor: apiClient('dashboard'), occurredAt: at(5000), source: 'command', timeSource: 'received' },
    )
    const [anomaly] = findAnomaliesOfKind('operator-new-to-room', [fact(created('anna'), 0), request])
    expect(anomaly).toMatchObject({ actor: apiClient('dashboard'), onBehalfOf: 'eve', eventIds: [request.id] })
    expect(anomaly).not.toHaveProperty('life')
  })
})

describe('findRoomAnomalies', () => {
  const completeHistory = [fact(created('anna'), 0, {}, { revision: 0 }), fact(destroyed(), 10, {}, { revision: 1 })]
  const findAnomalies = (events: readonly RoomEvent[]) => findRoomAnomalies('r', foldRoom(events), { lateMs: 0 })

  it('finds nothing in an empty or ordinary room', () => {
    expect(findAnomalies([])).toEqual([])
    expect(findAnomalies(completeHistory)).toEqual([])
  })

  it('ignores unknown event types in the stream', () => {
    const foreign = { ...fact(updated({}), 9000), type: 'Foreign', data: { requestedBy: 1 } } as unknown as RoomEvent
    expect(findAnomalies([...completeHistory, foreign])).toEqual([])
  })

  it('reports deleted events, citing the first remaining event', () => {
    expect(findAnomalies(completeHistory.slice(1))).toMatchObject([
      { kind: 'events-missing', missing: 1, eventIds: [completeHistory[1]!.id] },
    ])
  })
})
