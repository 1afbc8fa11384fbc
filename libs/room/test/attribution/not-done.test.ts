import { describe, expect, it } from 'vitest'
import type { Fact } from '../../src/index.js'
import {
  isContradictedBy,
  recordedCheck,
  acceptedOperationEvents,
  foldOperation,
  defaultParameters,
  rejectedAsNotDone,
  statistics,
  type RequestType,
} from '../support/operation-fixtures.js'
import { observed, ownerChanged, updated } from '../support/fixtures.js'

const labels = { RoomCreationRequested: 'a create', RoomUpdateRequested: 'an update', OwnerChangeRequested: 'a change of owner' }
const contradictions: [string, RequestType, Fact][] = [
  [labels.RoomCreationRequested, 'RoomCreationRequested', observed(false)],
  [labels.RoomCreationRequested, 'RoomCreationRequested', observed(true, 'eva')],
  [labels.RoomCreationRequested, 'RoomCreationRequested', observed(true, 'anna', { roomName: 'b' })],
  [labels.RoomUpdateRequested, 'RoomUpdateRequested', observed(true, 'anna', { roomName: 'old', category: [] })],
  [labels.RoomUpdateRequested, 'RoomUpdateRequested', observed(true, 'anna', { roomName: 'a', category: [1, 2] })],
  [labels.RoomUpdateRequested, 'RoomUpdateRequested', observed(false)],
  [labels.OwnerChangeRequested, 'OwnerChangeRequested', observed(true, 'anna')],
  [labels.OwnerChangeRequested, 'OwnerChangeRequested', observed(false)],
  ['a destroy', 'RoomDestructionRequested', observed(true, 'anna')],
]
const agreements: [string, RequestType, Fact, readonly string[] | undefined][] = [
  ['a create', 'RoomCreationRequested', observed(true, 'anna', { roomName: 'a', notice: 'n' }), undefined],
  ['a create', 'RoomCreationRequested', observed(true), ['owner', 'roomName']],
  ['an update', 'RoomUpdateRequested', observed(true, 'eva', { roomName: 'a', category: [1] }), undefined],
  ['an update', 'RoomUpdateRequested', observed(true, 'anna', { roomName: 'a' }), ['category']],
  ['an update', 'RoomUpdateRequested', observed(true, 'anna'), ['roomName', 'category']],
  ['a change of owner', 'OwnerChangeRequested', observed(true, 'ben'), undefined],
  ['a change of owner', 'OwnerChangeRequested', observed(true), ['newOwner']],
  ['a destroy', 'RoomDestructionRequested', observed(false), undefined],
]

describe('verifying that the vendor carried out an operation', () => {
  it.each(Object.keys(defaultParameters) as RequestType[])(
    "retains the vendor's response and statistics when an accepted operation is later rejected (%s)",
    (kind) => {
      expect(foldOperation([...acceptedOperationEvents(kind), rejectedAsNotDone()])).toMatchObject({
        status: 'rejected',
        cause: 'accepted-but-not-done',
        confirmation: null,
        vendor: { errorCode: 0, statistics },
      })
    },
  )

  it.each(contradictions)(
    'rejects an accepted operation if reconciliation contradicts it (%s, request: %s, observed: %j)',
    (_, kind, observation) => {
      expect(isContradictedBy(acceptedOperationEvents(kind), observation)).toBe(true)
      const check = recordedCheck(observation)
      expect(foldOperation([...acceptedOperationEvents(kind), check])).toMatchObject({
        status: 'rejected',
        cause: 'accepted-but-not-done',
        confirmation: null,
        vendor: { errorCode: 0, statistics },
        answeredAt: check.metadata.recordedAt,
        revision: check.revision,
      })
    },
  )

  it.each(agreements)(
    'confirms an accepted operation if reconciliation does not contradict it (%s, request: %s, observed: %j, unverified: %j)',
    (_, kind, observation, unverified) => {
      expect(isContradictedBy(acceptedOperationEvents(kind), observation)).toBe(false)
      const { status, confirmation } = foldOperation([...acceptedOperationEvents(kind), recordedCheck(observation)])
      expect([status, confirmation?.unverified]).toEqual(['confirmed', unverified])
    },
  )

  it('keeps an operation pending if the vendor never accepted it, even when reconciliation does not show the change', () => {
    const [creation, request] = acceptedOperationEvents('OwnerChangeRequested')
    expect(foldOperation([creation!, request!, recordedCheck(observed(true, 'anna'))])).toMatchObject({
      status: 'requested',
      cause: null,
      confirmation: null,
    })
  })

  it('does not reject an operation if a field changes again after a callback has confirmed it', () => {
    const callback = updated({ roomName: 'a' }).at(12_000, { operationId: 'op' })
    const events = [...acceptedOperationEvents('RoomUpdateRequested'), callback]
    expect(isContradictedBy(events, observed(true, 'anna', { roomName: 'c', category: [1] }))).toBe(false)
    expect(isContradictedBy(events, observed(true, 'anna', { roomName: 'c', category: [2] }))).toBe(true)
  })

  it('leaves an operation rejected if a later check matches the request', () => {
    const events = [...acceptedOperationEvents('OwnerChangeRequested'), rejectedAsNotDone(), recordedCheck(observed(true, 'ben'))]
    expect(foldOperation(events)).toMatchObject({ status: 'rejected', cause: 'accepted-but-not-done', confirmation: null })
  })

  it('confirms a rejected operation if its own callback arrives after all', () => {
    const callback = ownerChanged('anna', 'ben').at(12_000, { operationId: 'op' })
    const events = [...acceptedOperationEvents('OwnerChangeRequested'), rejectedAsNotDone(), callback]
    expect(foldOperation(events)).toMatchObject({ status: 'confirmed', cause: null, confirmation: { eventId: callback.id } })
  })
})
