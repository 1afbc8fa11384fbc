import { describe, expect, it } from 'vitest'
import {
  buildBroadcasts,
  foldRoom,
  getOpenOperations,
  getLifeStatistics,
  type Fact,
  type Operation,
  type Outcome,
  type RoomEvent,
  type VendorAnswer,
} from '../../src/index.js'
import {
  accepted,
  at,
  created,
  destroyed,
  fact,
  observed,
  ownerChanged,
  recorded,
  requested,
  requestedBy,
  updated,
} from '../support/fixtures.js'

const foldOperation = (events: readonly RoomEvent[]): Operation => foldRoom(events).operations[0]!
const outcome = (event: Outcome, ms: number): RoomEvent => recorded(event, { source: 'command', recordedAt: at(ms) })
const rejected = (ms: number, cause?: string): RoomEvent =>
  outcome({ type: 'RequestRejected', data: { operationId: 'op', vendor: { errorCode: 100006 }, ...(cause && { cause }) } }, ms)
const unresolved = (ms: number, vendor?: VendorAnswer): RoomEvent =>
  outcome({ type: 'RequestUnresolved', data: { operationId: 'op', cause: 'timeout', ...(vendor && { vendor }) } }, ms)
/** Builds a rejection by the ledger itself, which has no vendor response. */
const rejectedByLedger = (ms: number): RoomEvent =>
  outcome({ type: 'RequestRejected', data: { operationId: 'op', vendor: {}, cause: 'not-as-requested' } }, ms)
const attributedFact = (event: Fact, ms: number): RoomEvent =>
  fact(event, ms, { operationId: 'op', attribution: 'unique', recordedAt: at(ms + 1) })
const reconciled = (event: Fact, ms: number): RoomEvent => fact(event, ms, { operationId: 'op', source: 'reconciliation' })

const request = requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 10)
const change = attributedFact(ownerChanged('anna', 'ben'), 30)
const confirmation = { eventId: change.id, source: 'callback', occurredAt: at(30), recordedAt: at(31), attribution: 'unique' }

describe('an operation', () => {
  it('initially contains only the details of the request', () => {
    expect(foldOperation([request])).toEqual({
      operationId: 'op',
      roomId: 'r',
      kind: 'change-owner',
      status: 'requested',
      requestedBy,
      requestedAt: at(10),
      reason: null,
      parameters: { newOwner: 'ben' },
      vendor: null,
      confirmation: null,
      cause: null,
      answeredAt: null,
      seen: [],
      requestEventId: request.id,
      revision: request.revision,
    })
  })

  const timedOutState = { status: 'unresolved', cause: 'timeout', answeredAt: at(20) }
  const statusCases: [string, readonly RoomEvent[], object][] = [
    ['the vendor accepts', [accepted('op', 20)], { status: 'accepted', vendor: { errorCode: 0 }, answeredAt: at(20), confirmation: null }],
    ['the vendor rejects', [rejected(20)], { status: 'rejected', vendor: { errorCode: 100006 }, cause: null, confirmation: null }],
    ['the ledger rejects with a cause', [rejected(20, 'not-as-requested')], { status: 'rejected', cause: 'not-as-requested' }],
    ['the call times out', [unresolved(20)], timedOutState],
    ['a response arrives after a timeout', [unresolved(20), accepted('op', 25)], { status: 'accepted', cause: null, answeredAt: at(25) }],
    ['the fact arrives after a timeout', [unresolved(20), change], { status: 'confirmed', cause: null, confirmation }],
    ['the fact follows the response', [accepted('op', 20), change], { status: 'confirmed', vendor: { errorCode: 0 }, confirmation }],
    ['the fact arrives before the response', [change, accepted('op', 40)], { status: 'confirmed', vendor: { errorCode: 0 }, confirmation }],
    ['the fact arrives before a timeout', [change, unresolved(40)], { status: 'confirmed', cause: null, confirmation }],
    ['a rejection follows the fact', [change, rejected(40)], { status: 'rejected', vendor: { errorCode: 100006 }, confirmation: null }],
    ['the fact follows a rejection', [rejected(20), change], { status: 'rejected', confirmation: null }],
    ['a second fact follows', [change, attributedFact(ownerChanged('anna', 'ben'), 50)], { status: 'confirmed', confirmation }],
    ['a fact for another operation arrives', [ownerChanged('anna', 'ben').at(30, { operationId: 'other' })], { status: 'requested' }],
  ]
  it.each(statusCases)('derives its status from the recorded events when %s', (_, events, expected) => {
    expect(foldOperation([request, ...events])).toMatchObject({ ...expected, revision: expect.any(Number) })
  })

  const unclearResponse = { errorCode: 100001, errorInfo: 'internal', requestId: 'r-1' }
  const responseCases: [string, readonly RoomEvent[], object][] = [
    ['the response is unclear', [unresolved(20, unclearResponse)], { status: 'unresolved', vendor: unclearResponse }],
    ['no response arrives', [unresolved(20)], { status: 'unresolved', vendor: null }],
    [
      'the ledger rejects after an unclear response',
      [unresolved(20, unclearResponse), rejectedByLedger(40)],
      { status: 'rejected', vendor: unclearResponse },
    ],
    ['the ledger rejects after no response', [unresolved(20), rejectedByLedger(40)], { status: 'rejected', vendor: {} }],
    [
      'the ledger rejects after an acceptance',
      [accepted('op', 20), rejectedByLedger(40)],
      { status: 'rejected', vendor: { errorCode: 0 } },
    ],
    [
      'a rejection follows an unclear response',
      [unresolved(20, unclearResponse), rejected(40)],
      { status: 'rejected', vendor: { errorCode: 100006 } },
    ],
    [
      'an acceptance follows an unclear response',
      [unresolved(20, unclearResponse), accepted('op', 40)],
      { status: 'accepted', vendor: { errorCode: 0 } },
    ],
    ['the fact follows an unclear response', [unresolved(20, unclearResponse), change], { status: 'confirmed', vendor: unclearResponse }],
  ]
  it.each(responseCases)("keeps the vendor's latest response when %s", (_, events, expected) => {
    const { status, vendor } = foldOperation([request, ...events])
    expect({ status, vendor }).toEqual(expected)
  })

  it('is open while its status is requested, accepted, or unresolved', () => {
    const buildRequest = (id: string): RoomEvent => requested('OwnerChangeRequested', id, { newOwner: 'ben' }, 0)
    const state = foldRoom([
      buildRequest('op'),
      unresolved(1),
      buildRequest('b'),
      accepted('b'),
      buildRequest('c'),
      buildRequest('d'),
      ownerChanged('anna', 'ben').at(5, { operationId: 'd' }),
    ])
    expect(getOpenOperations(state).map(({ operationId, status }) => [operationId, status])).toEqual([
      ['op', 'unresolved'],
      ['b', 'accepted'],
      ['c', 'requested'],
    ])
  })
})

describe('an update of several fields', () => {
  const update = requested('RoomUpdateRequested', 'op', { roomName: 'x', category: [1], notice: 'n' }, 10)

  it('stays pending and lists the confirmed fields if only some fields were reported', () => {
    const operation = foldOperation([
      update,
      accepted('op', 20),
      attributedFact(updated({ roomName: 'x', category: [1], coverUrl: 'u' }), 30),
    ])
    expect(operation).toMatchObject({ status: 'accepted', seen: ['roomName', 'category'], confirmation: null })
  })
  it('is confirmed once the last remaining field is reported', () => {
    const last = attributedFact(updated({ notice: 'n' }), 40)
    expect(foldOperation([update, attributedFact(updated({ roomName: 'x', category: [1] }), 30), last])).toMatchObject({
      status: 'confirmed',
      confirmation: { eventId: last.id },
    })
  })
  it('is fully confirmed when reconciliation verifies the remaining fields', () => {
    const check = reconciled(observed(true, 'anna', { notice: 'n', roomName: 'later' }), 50)
    const { status, confirmation: actualConfirmation } = foldOperation([
      update,
      attributedFact(updated({ roomName: 'x', category: [1] }), 30),
      check,
    ])
    expect([status, actualConfirmation]).toEqual(['confirmed', expect.objectContaining({ eventId: check.id, source: 'reconciliation' })])
    expect(actualConfirmation).not.toHaveProperty('unverified')
  })
  it('lists fields as unverified when the confirming reconciliation check omits them', () => {
    const check = reconciled(observed(true, 'anna', { roomName: 'x' }), 50)
    expect(foldOperation([update, check])).toMatchObject({ status: 'confirmed', confirmation: { unverified: ['category', 'notice'] } })
  })
})

describe('confirming create and destroy commands', () => {
  it('confirms a create command only once RoomObserved is recorded, and lists the unverified fields', () => {
    const create = requested('RoomCreationRequested', 'op', { owner: 'anna', roomName: 'x', seatTemplate: 's', category: [1] }, 10)
    const drift = reconciled(updated({ roomName: 'x' }), 50)
    const check = reconciled(observed(true, 'anna', { roomName: 'x' }), 50)
    expect(foldOperation([create, drift])).toMatchObject({ status: 'requested', confirmation: null })
    expect(foldOperation([create, drift, check])).toMatchObject({
      status: 'confirmed',
      confirmation: { eventId: check.id, unverified: ['category'] },
    })
  })
  it('fully confirms a create command even if the callback omits requested fields', () => {
    const create = requested('RoomCreationRequested', 'op', { owner: 'anna', roomName: 'x' }, 10)
    const operation = foldOperation([create, attributedFact(created('anna'), 20)])
    expect(operation.status).toBe('confirmed')
    expect(operation.confirmation).not.toHaveProperty('unverified')
  })
  it('confirms a destroy command when reconciliation finds no room', () => {
    const destroy = requested('RoomDestructionRequested', 'op', {}, 10)
    expect(foldOperation([destroy, reconciled(observed(false), 50)])).toMatchObject({ status: 'confirmed', seen: ['destroyed'] })
  })
})

describe('the statistics of a broadcast', () => {
  const statistics = { totalViewers: 7 }
  const destroy = requested('RoomDestructionRequested', 'op', {}, 10)
  const acceptance = outcome({ type: 'RequestAccepted', data: { operationId: 'op', vendor: {}, statistics } }, 20)
  const destroyCallback = attributedFact(destroyed(), 30)
  const getStatistics = (events: readonly RoomEvent[]) => {
    const { life, operations } = foldRoom(events)
    return getLifeStatistics(life!, operations)
  }

  it('come from the destroy callback even if the response to the destroy command also has statistics', () => {
    const callback = attributedFact({ type: 'RoomDestroyed', data: { roomId: 'r', cause: 'x', statistics: { totalViewers: 8 } } }, 30)
    expect(getStatistics([created('anna').at(0), destroy, acceptance, callback])).toEqual({
      statistics: { totalViewers: 8 },
      statisticsSource: 'callback',
    })
  })
  it.each([
    ['before', [acceptance, destroyCallback]],
    ['after', [destroyCallback, acceptance]],
  ])("come from the destroy command's response if the callback has none (response arrives %s the callback)", (_, events) => {
    expect(getStatistics([created('anna').at(0), destroy, ...events])).toEqual({ statistics, statisticsSource: 'command' })
  })
  it("advance the broadcast's recordedAt if they arrive after the destroy callback", () => {
    const lateAcceptance = { ...acceptance, metadata: { ...acceptance.metadata, recordedAt: at(9_000) } }
    const [broadcast] = buildBroadcasts('r', foldRoom([created('anna').at(0), destroy, destroyCallback, lateAcceptance]))
    expect(broadcast).toMatchObject({ statistics, recordedAt: at(9_000) })
  })
  it('are absent if someone else destroyed the room, or if the room ID has since been reused', () => {
    const noStatistics = { statistics: null, statisticsSource: null }
    expect(getStatistics([created('anna').at(0), destroy, acceptance, destroyed().at(30)])).toEqual(noStatistics)
    expect(getStatistics([created('anna').at(0), destroy, acceptance, destroyCallback, created('anna').at(40)])).toEqual(noStatistics)
  })
  it('are added when the destroy callback arrives, even if reconciliation has already marked the room as destroyed', () => {
    const reconciledDestroy = reconciled(destroyed(null), 30)
    const callback = fact({ type: 'RoomDestroyed', data: { roomId: 'r', cause: 'DestroyBySystem', statistics } }, 10_000)
    const events = [created('anna').at(0), reconciledDestroy, callback]
    expect(foldRoom(events).life).toMatchObject({ destroyCause: 'DestroyBySystem', destroyedAt: at(30) })
    expect(getStatistics(events)).toEqual({ statistics, statisticsSource: 'callback' })
  })
})

it('collects no evidence for a finished operation while another one is open', () => {
  const finished = [requested('RoomDestructionRequested', 'op', {}, 0), rejected(1)]
  const later = [requested('RoomUpdateRequested', 'open', { notice: 'New' }, 2), destroyed().at(10_000)]

  expect(foldOperation([...finished, ...later])).toEqual(foldOperation(finished))
})
