import { describe, expect, it } from 'vitest'
import { accepted, adminsChanged, at, created, destroyed, fact, observed, ownerChanged, recorded, requested, updated } from '../fixtures.js'
import { findRoomAnomalies, foldRoom, type RoomEvent } from '../../src/index.js'
import { account, apiClient, findAnomaliesOfKind, addMilliseconds, system } from './fixtures.js'

describe('gaps in the chain of owners', () => {
  const chain = [
    fact(created('anna'), 0, {}, { id: 'create' }),
    fact(ownerChanged('anna', 'ben'), 1000, {}, { id: 'to-ben' }),
    fact(ownerChanged('carla', 'dora'), 3000, { recordedAt: at(3100) }, { id: 'to-dora' }),
  ]

  it('given a change whose owner before is another, then it is one, shown by that change and the one before', () => {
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

  it('given the missing change, however late it came, then there is none', () => {
    expect(findAnomaliesOfKind('owner-gap', [...chain, fact(ownerChanged('ben', 'carla'), 2000)])).toEqual([])
  })

  it('given another life, then its first owner is compared with nobody', () => {
    expect(findAnomaliesOfKind('owner-gap', [...chain.slice(0, 2), fact(destroyed(), 4000), fact(created('eve'), 5000)])).toEqual([])
  })
})

describe('late callbacks', () => {
  const told = (delayMs: number, more: object = {}) =>
    fact(updated({ roomName: 'x' }), 0, { recordedAt: addMilliseconds(at(0), delayMs), ...more })

  it.each([
    [60_000, 60_000, 0],
    [60_001, 60_000, 1],
    [1, 0, 1],
    [-2000, 0, 0],
  ])('given one recorded %i ms after it happened and a bound of %i ms, then there are %i', (delayMs, bound, count) => {
    expect(findAnomaliesOfKind('late-callback', [told(delayMs)], bound)).toMatchObject(
      count === 0 ? [] : [{ delayMs, type: 'RoomUpdated' }],
    )
  })

  const month = 30 * 86_400_000
  const imported = (receivedAt?: string) => ({
    callback: { command: 'c', receivedFrom: 'import', bodySha256: '', contentSha256: '', body: '', ...(receivedAt && { receivedAt }) },
  })
  it.each([
    ['a second after it happened', addMilliseconds(at(0), 1000), []],
    ['two minutes after it happened', addMilliseconds(at(0), 120_000), [{ delayMs: 120_000 }]],
    ['nobody knows when', undefined, []],
  ])('given one that was received %s and imported a month later, then the import makes it no later', (_when, receivedAt, expected) => {
    expect(findAnomaliesOfKind('late-callback', [told(month, imported(receivedAt))])).toMatchObject(expected)
  })

  it('given what reconciliation recorded long after, then it is none', () => {
    expect(findAnomaliesOfKind('late-callback', [told(90_000, { source: 'reconciliation' })])).toEqual([])
  })
})

describe('changes after the end of a room', () => {
  const ended = [fact(created('anna'), 0), fact(destroyed(), 1000, {}, { id: 'end' })]

  it('given an update that is younger than the end, then it is one, shown by both', () => {
    const events = [...ended, fact(updated({ roomName: 'x' }), 2000, { actor: account('ben') }, { id: 'odd' })]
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

  it('given a look at the vendor that shows it there again, then it is one', () => {
    const events = [...ended, fact(observed(true, 'anna'), 2000, { actor: system, source: 'reconciliation' }, { id: 'seen' })]
    expect(findAnomaliesOfKind('changed-after-destroy', events)).toMatchObject([
      { life: 1, type: 'RoomObserved', eventIds: ['end', 'seen'] },
    ])
  })

  it.each([
    ['the end told again', [fact(destroyed('DestroyBySystem'), 2000)]],
    ['a look that shows that it is gone', [fact(observed(false), 2000)]],
    ['another life', [fact(created('anna'), 2000), fact(updated({ roomName: 'y' }), 3000)]],
    ['what had happened before the end and came after it', [fact(updated({ roomName: 'y' }), 500)]],
  ])('given %s, then there is none', (_, more) => {
    expect(findAnomaliesOfKind('changed-after-destroy', [...ended, ...more])).toEqual([])
  })
})

describe('operations that only reconciliation confirmed', () => {
  const request = requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 1000)
  const ended = (source: 'callback' | 'reconciliation'): RoomEvent[] => [
    fact(created('anna'), 0),
    request,
    accepted('op', 1100),
    fact(ownerChanged('anna', 'ben'), 9000, { source, operationId: 'op' }, { id: 'confirms' }),
  ]

  it('given one, then it is shown by what was asked and what was found', () => {
    expect(findAnomaliesOfKind('confirmed-by-reconciliation', ended('reconciliation'))).toEqual([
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

  it('given fields that not even the look showed, then they are named', () => {
    const asked = requested('RoomUpdateRequested', 'op', { notice: 'n', roomName: 'x' }, 1000)
    const look = fact(observed(true, 'anna', { roomName: 'x' }), 9000, { source: 'reconciliation', operationId: 'op' })
    expect(findAnomaliesOfKind('confirmed-by-reconciliation', [fact(created('anna'), 0), asked, accepted('op', 1100), look])).toMatchObject(
      [{ operation: 'update-room', unverified: ['notice'] }],
    )
  })

  it('given one that a callback confirmed, or that is open, then there is none', () => {
    expect(findAnomaliesOfKind('confirmed-by-reconciliation', ended('callback'))).toEqual([])
    expect(findAnomaliesOfKind('confirmed-by-reconciliation', ended('reconciliation').slice(0, 3))).toEqual([])
  })
})

describe('operators never seen before', () => {
  const by = (who: string, ms: number, id = who) => fact(updated({ roomName: id }), ms, { actor: account(who) }, { id })

  it('given the first one of the room, then it is none; given another, then it is one, once', () => {
    const events = [fact(created('anna'), 0), by('ben', 1000), by('anna', 2000, 'again'), by('ben', 3000, 'ben-again')]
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

  it('given the first of another life who had never acted, then it is one', () => {
    const events = [
      fact(created('anna'), 0),
      fact(destroyed(), 1000),
      fact(created('ben'), 2000, { actor: account('ben') }, { id: 'second' }),
    ]
    expect(findAnomaliesOfKind('operator-new-to-room', events)).toMatchObject([{ life: 2, eventIds: ['second'] }])
  })

  it.each([
    ['became owner', ownerChanged('anna', 'ben')],
    ['became administrator', adminsChanged('add', 'ben')],
    ['was seen as owner', observed(true, 'ben')],
  ])('given one who %s before, then that is said', (_, naming) => {
    const events = [fact(created('anna'), 0), fact(naming, 1000), by('ben', 2000)]
    expect(findAnomaliesOfKind('operator-new-to-room', events)).toMatchObject([{ actor: account('ben'), namedBefore: true }])
  })

  it('given what the platform or the ledger did, then that is none', () => {
    expect(findAnomaliesOfKind('operator-new-to-room', [fact(created('anna'), 0), fact(destroyed(), 1000, { actor: system })])).toEqual([])
  })

  it('given a room made through the ledger, then the fact that answers is the deed of whoever asked, and not another operator', () => {
    const asked = requested('RoomCreationRequested', 'op', { owner: 'anna' }, 1000)
    const who = { actor: apiClient('dashboard') }
    const request = { ...asked, metadata: { ...asked.metadata, ...who } } as RoomEvent
    const answer = fact(created('anna'), 1100, { actor: apiClient('administrator'), operationId: 'op' })
    expect(findAnomaliesOfKind('operator-new-to-room', [request, answer])).toEqual([])
    // Somebody else uses the account that is only ours.
    const other = fact(updated({ roomName: 'x' }), 2000, { actor: apiClient('administrator') }, { id: 'other' })
    expect(findAnomaliesOfKind('operator-new-to-room', [request, answer, other])).toMatchObject([
      { actor: apiClient('administrator'), eventIds: ['other'] },
    ])
  })

  it('given a request on behalf of a person, then it is named', () => {
    const request = recorded(
      {
        type: 'RoomDestructionRequested',
        data: { operationId: 'op', roomId: 'r', parameters: {}, requestedBy: { kind: 'apiKey', id: 'dashboard', onBehalfOf: 'eve' } },
      },
      { actor: apiClient('dashboard'), occurredAt: at(5000), source: 'command', timeSource: 'received' },
    )
    const [found] = findAnomaliesOfKind('operator-new-to-room', [fact(created('anna'), 0), request])
    expect(found).toMatchObject({ actor: apiClient('dashboard'), onBehalfOf: 'eve', eventIds: [request.id] })
    expect(found).not.toHaveProperty('life')
  })
})

describe('anomalies of a room', () => {
  const whole = [fact(created('anna'), 0, {}, { revision: 0 }), fact(destroyed(), 10, {}, { revision: 1 })]
  const anomalies = (events: readonly RoomEvent[]) => findRoomAnomalies('r', foldRoom(events), { lateMs: 0 })

  it('given nothing, or nothing odd, then there are none', () => {
    expect(anomalies([])).toEqual([])
    expect(anomalies(whole)).toEqual([])
  })

  it('given events of a type that others wrote into the stream, then they are left out', () => {
    const foreign = { ...fact(updated({}), 9000), type: 'Foreign', data: { requestedBy: 1 } } as unknown as RoomEvent
    expect(anomalies([...whole, foreign])).toEqual([])
  })

  it('given a record whose beginning is gone, then the first event that is left shows it', () => {
    expect(anomalies(whole.slice(1))).toMatchObject([{ kind: 'events-missing', missing: 1, eventIds: [whole[1]!.id] }])
  })
})
