import { describe, expect, it } from 'vitest'
import { decideVendorEvent, foldRoom, type Fact, type IncomingFact, type RoomEvent } from '../../src/index.js'
import { accepted, at, created, destroyed, fact, metadataSet, ownerChanged, requested, updated } from '../support/fixtures.js'

/** Builds a callback. By default, it reports a change that our admin account made over REST. */
const callback = (event: Fact, ms: number, overrides: Partial<IncomingFact> = {}): IncomingFact => ({
  id: `callback at ${ms}`,
  fact: event,
  occurredAt: at(ms),
  timeSource: 'eventTime',
  source: 'callback',
  actor: { kind: 'account', id: 'administrator' },
  ours: true,
  ...overrides,
})

/** Returns the operation that a fact is attributed to, given the events already in the ledger. */
const getAttribution = (events: readonly RoomEvent[], incoming: IncomingFact) => {
  const [event] = decideVendorEvent(foldRoom(events), incoming)
  return { operationId: event?.metadata.operationId, attribution: event?.metadata.attribution }
}
const noAttribution = { operationId: undefined, attribution: undefined }

const requestChangeToBen = (operationId: string, ms: number): RoomEvent =>
  requested('OwnerChangeRequested', operationId, { newOwner: 'ben' }, ms)
const change = ownerChanged('anna', 'ben')

describe('attributing an event to an operation', () => {
  it('links the event to the only matching pending operation', () => {
    const request = requestChangeToBen('op-1', 1000)
    const [event] = decideVendorEvent(foldRoom([created('anna').at(0), request]), callback(change, 2000))
    expect(event).toEqual({
      id: 'callback at 2000',
      event: change,
      metadata: {
        occurredAt: at(2000),
        timeSource: 'eventTime',
        source: 'callback',
        actor: { kind: 'account', id: 'administrator' },
        operationId: 'op-1',
        attribution: 'unique',
        $causationId: request.id,
        $correlationId: 'op-1',
      },
    })
  })

  it("uses the event's own ID as the correlation ID if no operation matches", () => {
    const evidence = { command: 'c', receivedFrom: '10.0.0.1', bodySha256: 'hash', body: '{}' }
    const [event] = decideVendorEvent(foldRoom([]), callback(change, 2000, { callback: evidence, occurredAfter: at(1) }))
    expect(event?.metadata).toMatchObject({ $correlationId: 'callback at 2000', callback: evidence, occurredAfter: at(1) })
    expect(Object.keys(event!.metadata)).not.toEqual(expect.arrayContaining(['operationId']))
  })

  it('picks the older of two matching operations and marks the attribution as ambiguous', () => {
    expect(getAttribution([requestChangeToBen('op-1', 1000), requestChangeToBen('op-2', 1500)], callback(change, 2000))).toEqual({
      operationId: 'op-1',
      attribution: 'ambiguous',
    })
  })

  it('attributes a second callback to the one matching operation that is still pending', () => {
    const confirmingFact = fact(change, 2000, { operationId: 'op-1' })
    expect(
      getAttribution([requestChangeToBen('op-1', 1000), requestChangeToBen('op-2', 1500), confirmingFact], callback(change, 3000)),
    ).toEqual({
      operationId: 'op-2',
      attribution: 'unique',
    })
  })

  it('attributes an event to an operation that the vendor has already accepted', () => {
    expect(getAttribution([requestChangeToBen('op-1', 1000), accepted('op-1', 1100)], callback(change, 2000)).operationId).toBe('op-1')
  })

  it.each([
    ['up to 5 s after the event', 7000, 'op-1'],
    ['more than 5 s after the event', 7001, undefined],
  ])('tolerates at most 5 s of clock skew (request recorded %s)', (_, requestedMs, operationId) => {
    expect(getAttribution([requestChangeToBen('op-1', requestedMs)], callback(change, 2000)).operationId).toBe(operationId)
  })

  it('does not attribute a matching change that someone else made', () => {
    expect(getAttribution([requestChangeToBen('op-1', 1000)], callback(change, 2000, { ours: false }))).toEqual(noAttribution)
  })

  const matchCases: [string, RoomEvent, Fact, boolean][] = [
    ['a change to a different owner', requestChangeToBen('op', 0), ownerChanged('anna', 'carla'), false],
    ['a different kind of change', requestChangeToBen('op', 0), updated({ roomName: 'x' }), false],
    ['a metadata change, which cannot be requested', requestChangeToBen('op', 0), metadataSet({ k: 'v' }), false],
    ['a create with the requested owner', requested('RoomCreationRequested', 'op', { owner: 'anna' }, 0), created('anna'), true],
    ['a create with a different owner', requested('RoomCreationRequested', 'op', { owner: 'anna' }, 0), created('ben'), false],
    ['a create when no owner was requested', requested('RoomCreationRequested', 'op', {}, 0), created('admin'), true],
    [
      'a create with a different name',
      requested('RoomCreationRequested', 'op', { roomName: 'x' }, 0),
      created('a', { roomName: 'y' }),
      false,
    ],
    ['a create that omits a requested field', requested('RoomCreationRequested', 'op', { roomName: 'x' }, 0), created('a', {}), true],
    ['an update with the same list', requested('RoomUpdateRequested', 'op', { category: [1, 2] }, 0), updated({ category: [1, 2] }), true],
    ['an update with a longer list', requested('RoomUpdateRequested', 'op', { category: [1] }, 0), updated({ category: [1, 2] }), false],
    [
      'an update of a field that was not requested',
      requested('RoomUpdateRequested', 'op', { roomName: 'x' }, 0),
      updated({ category: [1] }),
      false,
    ],
    [
      'an update in which one field differs',
      requested('RoomUpdateRequested', 'op', { roomName: 'x', category: [1] }, 0),
      updated({ roomName: 'x', category: [2] }),
      false,
    ],
    [
      'an update with additional fields',
      requested('RoomUpdateRequested', 'op', { roomName: 'x' }, 0),
      updated({ roomName: 'x', notice: 'n' }),
      true,
    ],
    ['a destroy by a user', requested('RoomDestructionRequested', 'op', {}, 0), destroyed('DestroyByUser'), true],
    ["a destroy by the vendor's system", requested('RoomDestructionRequested', 'op', {}, 0), destroyed('DestroyBySystem'), false],
  ]
  it.each(matchCases)('links the event only if it matches the request (%s)', (_, request, event, isMatch) => {
    expect(getAttribution([request], callback(event, 1000)).operationId).toBe(isMatch ? 'op' : undefined)
  })
})

describe('attributing an update whose fields arrive in separate callbacks', () => {
  const updateRequest = requested('RoomUpdateRequested', 'op-1', { roomName: 'x', category: [1] }, 0)
  const first = updated({ roomName: 'x' }).at(1000, { operationId: 'op-1' })

  it('attributes the second callback to the same operation as the first', () => {
    expect(getAttribution([updateRequest, first], callback(updated({ category: [1] }), 2000)).operationId).toBe('op-1')
  })
  it('does not attribute a callback that repeats an already confirmed field', () => {
    expect(getAttribution([updateRequest, first], callback(updated({ roomName: 'x' }), 2000))).toEqual(noAttribution)
  })
  it('attributes a callback with an already confirmed field to another operation if that operation requested the same value', () => {
    const other = requested('RoomUpdateRequested', 'op-2', { roomName: 'x' }, 500)
    expect(getAttribution([updateRequest, first, other], callback(updated({ roomName: 'x' }), 2000))).toEqual({
      operationId: 'op-2',
      attribution: 'unique',
    })
  })
})

describe('duplicate detection', () => {
  it('ignores an event that was already recorded, even if it now matches an operation', () => {
    const incoming = callback(change, 2000)
    const recorded = fact(change, 2000, {}, { id: incoming.id })
    expect(decideVendorEvent(foldRoom([recorded, requestChangeToBen('op-1', 1000)]), incoming)).toEqual([])
  })
  it('ignores a duplicate from before the room was re-created', () => {
    const life = [created('anna').at(0), fact(change, 2000, {}, { id: 'callback at 2000' }), destroyed().at(3000)]
    expect(decideVendorEvent(foldRoom([...life, created('anna').at(4000)]), callback(change, 2000))).toEqual([])
  })
  it('stores a different event even if it has the same timestamp', () => {
    expect(decideVendorEvent(foldRoom([fact(change, 2000, {}, { id: 'other' })]), callback(change, 2000))).toHaveLength(1)
  })
})

it('ignores the retry of a callback whose time has become plausible since it was recorded', () => {
  const retry = callback(change, 120_000)
  const state = foldRoom([created('anna').at(0), change.at(1_000, { timeSource: 'received', claimedAt: at(120_000) }, { id: retry.id })])

  expect(decideVendorEvent(state, retry)).toEqual([])
  expect(decideVendorEvent(state, { ...retry, id: 'another callback' })).toHaveLength(1)
})
