import { describe, expect, it } from 'vitest'
import { decideOutcome, decideRequest, foldRoom, type OperationCommand, type Outcome, type RoomEvent } from '../../src/index.js'
import { accepted, at, created, ownerChanged, recorded, requested, requestedBy } from '../support/fixtures.js'

const buildCommand = (overrides: Partial<OperationCommand> = {}): OperationCommand => ({
  operationId: 'op-1',
  kind: 'change-owner',
  roomId: 'r',
  parameters: { newOwner: 'ben' },
  requestedBy,
  requestId: 'request-1',
  ...overrides,
})
const knownRoomEvents = [created('anna').at(0, {}, { revision: 4 }), buildRequest('op-0', 5)]
function buildRequest(operationId: string, revision: number): RoomEvent {
  return { ...requested('OwnerChangeRequested', operationId, { newOwner: 'ben' }, 0), revision }
}

describe('decideRequest', () => {
  it.each([
    ['create-room', 'RoomCreationRequested'],
    ['update-room', 'RoomUpdateRequested'],
    ['change-owner', 'OwnerChangeRequested'],
    ['destroy-room', 'RoomDestructionRequested'],
  ] as const)('records a %s request even if the room is unknown', (kind, type) => {
    expect(decideRequest(foldRoom([]), buildCommand({ kind, reason: 'why' }))).toEqual({
      ok: true,
      events: [
        {
          id: 'request-1',
          event: { type, data: { operationId: 'op-1', roomId: 'r', parameters: { newOwner: 'ben' }, reason: 'why', requestedBy } },
          metadata: {
            timeSource: 'received',
            source: 'command',
            actor: { kind: 'apiClient', id: 'dashboard' },
            $correlationId: 'op-1',
          },
        },
      ],
    })
  })

  it('omits the reason if none is given', () => {
    const decision = decideRequest(foldRoom([]), buildCommand())
    expect(decision.ok && Object.keys(decision.events[0]!.event.data)).toEqual(['operationId', 'roomId', 'parameters', 'requestedBy'])
  })

  it('records nothing for a repeated operation ID, even if If-Match no longer matches', () => {
    expect(decideRequest(foldRoom(knownRoomEvents), buildCommand({ operationId: 'op-0', ifMatch: [99] }))).toEqual({ ok: true, events: [] })
  })

  const ifMatchCases: [string, OperationCommand['ifMatch'], readonly RoomEvent[], number | 'written'][] = [
    ['the revision of the last fact', [4], knownRoomEvents, 'written'],
    ['several revisions, one of which matches', [1, 4], knownRoomEvents, 'written'],
    ['an older revision', [3], knownRoomEvents, 4],
    ['the revision of a request', [5], knownRoomEvents, 4],
    ['an empty list', [], knownRoomEvents, 4],
    ['* for a known room', ['*'], knownRoomEvents, 'written'],
    ['* for an unknown room', ['*'], [], -1],
    ['* for a room that has only a request', ['*'], [buildRequest('op-0', 0)], -1],
    ['-1 for an unknown room', [-1], [], -1],
  ]
  it.each(ifMatchCases)('evaluates the If-Match precondition (%s)', (_, ifMatch, events, expected) => {
    const decision = decideRequest(foldRoom(events), buildCommand({ ifMatch: ifMatch! }))
    expect(decision.ok ? 'written' : decision.revision).toBe(expected)
  })
})

const vendor = { errorCode: 0, requestId: 'v-1' }
const outcomes = {
  accepted: { type: 'RequestAccepted', data: { operationId: 'op-1', vendor } },
  rejected: { type: 'RequestRejected', data: { operationId: 'op-1', vendor: { errorCode: 100006 } } },
  unresolved: { type: 'RequestUnresolved', data: { operationId: 'op-1', cause: 'timeout' } },
} satisfies Record<string, Outcome>
const unclearOutcome: Outcome = {
  type: 'RequestUnresolved',
  data: { operationId: 'op-1', cause: 'vendor-100001', vendor: { errorCode: 100001 } },
}
const request = buildRequest('op-1', 0)
const confirmingFact = ownerChanged('anna', 'ben').at(1000, { operationId: 'op-1' })
const recordedOutcome = (outcome: Outcome): RoomEvent => recorded(outcome, { source: 'command', recordedAt: at(500) })

describe('decideOutcome', () => {
  it("records the vendor's response with the request's ID as its causation ID", () => {
    expect(decideOutcome(foldRoom([request]), 'outcome-1', outcomes.accepted)).toEqual([
      {
        id: 'outcome-1',
        event: outcomes.accepted,
        metadata: {
          timeSource: 'received',
          source: 'command',
          actor: { kind: 'system', id: 'room-ledger' },
          operationId: 'op-1',
          $correlationId: 'op-1',
          $causationId: request.id,
        },
      },
    ])
  })

  type OutcomeName = keyof typeof outcomes
  const outcomeCases: [string, readonly RoomEvent[], readonly OutcomeName[]][] = [
    ['is unknown', [], []],
    ['was only requested', [request], ['accepted', 'rejected', 'unresolved']],
    ['is unresolved after a timeout', [request, recordedOutcome(outcomes.unresolved)], ['accepted', 'rejected']],
    ['is unresolved after an unclear response', [request, recordedOutcome(unclearOutcome)], ['accepted', 'rejected']],
    ['was accepted', [request, accepted('op-1')], ['rejected']],
    ['was rejected', [request, recordedOutcome(outcomes.rejected)], []],
    ['was confirmed before the response arrived', [request, confirmingFact], ['accepted', 'rejected']],
    ['was accepted and confirmed', [request, accepted('op-1'), confirmingFact], ['rejected']],
  ]
  it.each(outcomeCases)('ignores redundant vendor responses when the operation %s', (_, events, expectedOutcomes) => {
    const names = Object.keys(outcomes) as OutcomeName[]
    expect(names.filter((name) => decideOutcome(foldRoom(events), 'o', outcomes[name]).length > 0)).toEqual(expectedOutcomes)
  })
})
