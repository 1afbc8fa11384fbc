import { describe, expect, it } from 'vitest'
import type { Fact } from '../src/index.js'
import {
  contradicts,
  recordedCheck,
  acceptedOperationEvents,
  foldOperation,
  defaultParameters,
  rejectedBy,
  statistics,
  type RequestType,
} from './operation-fixtures.js'
import { observed, ownerChanged, updated } from './fixtures.js'

const asked = { RoomCreationRequested: 'a create', RoomUpdateRequested: 'an update', OwnerChangeRequested: 'a change of owner' }
const contradictions: [string, RequestType, Fact][] = [
  [asked.RoomCreationRequested, 'RoomCreationRequested', observed(false)],
  [asked.RoomCreationRequested, 'RoomCreationRequested', observed(true, 'eva')],
  [asked.RoomCreationRequested, 'RoomCreationRequested', observed(true, 'anna', { roomName: 'b' })],
  [asked.RoomUpdateRequested, 'RoomUpdateRequested', observed(true, 'anna', { roomName: 'old', category: [] })],
  [asked.RoomUpdateRequested, 'RoomUpdateRequested', observed(true, 'anna', { roomName: 'a', category: [1, 2] })],
  [asked.RoomUpdateRequested, 'RoomUpdateRequested', observed(false)],
  [asked.OwnerChangeRequested, 'OwnerChangeRequested', observed(true, 'anna')],
  [asked.OwnerChangeRequested, 'OwnerChangeRequested', observed(false)],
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

describe('an operation that the vendor said OK to and did not do', () => {
  it.each(Object.keys(defaultParameters) as RequestType[])(
    'given a %s that is ended so, then it is rejected, and the OK stands with its statistics',
    (kind) => {
      expect(foldOperation([...acceptedOperationEvents(kind), rejectedBy()])).toMatchObject({
        status: 'rejected',
        cause: 'accepted-but-not-done',
        confirmation: null,
        vendor: { errorCode: 0, statistics },
      })
    },
  )

  it.each(contradictions)(
    'given %s (%s), when the look shows %j, then it contradicts; where it was stored, it is read as not done',
    (_, kind, seen) => {
      expect(contradicts(acceptedOperationEvents(kind), seen)).toBe(true)
      const stored = recordedCheck(seen)
      expect(foldOperation([...acceptedOperationEvents(kind), stored])).toMatchObject({
        status: 'rejected',
        cause: 'accepted-but-not-done',
        confirmation: null,
        vendor: { errorCode: 0, statistics },
        answeredAt: stored.metadata.recordedAt,
        revision: stored.revision,
      })
    },
  )

  it.each(agreements)(
    'given %s (%s), when the look shows %j, then it is confirmed, with what it did not show: %j',
    (_, kind, seen, unverified) => {
      expect(contradicts(acceptedOperationEvents(kind), seen)).toBe(false)
      const { status, confirmation } = foldOperation([...acceptedOperationEvents(kind), recordedCheck(seen)])
      expect([status, confirmation?.unverified]).toEqual(['confirmed', unverified])
    },
  )

  it('given an answer that was never clear, when a look contradicts, then it says neither', () => {
    const [before, request] = acceptedOperationEvents('OwnerChangeRequested')
    expect(foldOperation([before!, request!, recordedCheck(observed(true, 'anna'))])).toMatchObject({
      status: 'requested',
      cause: null,
      confirmation: null,
    })
  })

  it('given fields that a callback showed, when they are otherwise by the time of the look, then only the others are asked of it', () => {
    const callback = updated({ roomName: 'a' }).at(12_000, { operationId: 'op' })
    const events = [...acceptedOperationEvents('RoomUpdateRequested'), callback]
    expect(contradicts(events, observed(true, 'anna', { roomName: 'c', category: [1] }))).toBe(false)
    expect(contradicts(events, observed(true, 'anna', { roomName: 'c', category: [2] }))).toBe(true)
  })

  it('given one that has ended so, when a look or its fact still comes, then it stays so', () => {
    const events = [...acceptedOperationEvents('OwnerChangeRequested'), rejectedBy()]
    for (const late of [recordedCheck(observed(true, 'ben')), ownerChanged('anna', 'ben').at(12_000, { operationId: 'op' })]) {
      expect(foldOperation([...events, late])).toMatchObject({ status: 'rejected', cause: 'accepted-but-not-done', confirmation: null })
    }
  })
})
