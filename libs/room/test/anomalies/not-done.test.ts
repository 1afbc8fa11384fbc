import { describe, expect, it } from 'vitest'
import type { RoomEvent } from '../../src/index.js'
import { accepted, at, created, fact, observed, ownerChanged, recorded, requested } from '../support/fixtures.js'
import { findAnomaliesOfKind } from './fixtures.js'

describe('the accepted-but-not-done anomaly', () => {
  const request = requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 1000)
  const acceptedEvents = [fact(created('anna'), 0), request, accepted('op', 1100)]
  const rejection = (cause: string): RoomEvent =>
    recorded(
      { type: 'RequestRejected', data: { operationId: 'op', vendor: { errorCode: 0 }, cause } },
      { source: 'command', recordedAt: at(9000), occurredAt: at(9000) },
      { id: 'rejection' },
    )
  /** Builds a reconciliation event that is attributed to the operation regardless of its result, as earlier releases did. */
  const check = (owner: string): RoomEvent =>
    fact(observed(true, owner), 8000, { source: 'reconciliation', operationId: 'op', recordedAt: at(9000) }, { id: 'check' })
  const expectedAnomaly = {
    kind: 'accepted-but-not-done',
    roomId: 'r',
    occurredAt: at(9000),
    recordedAt: at(9000),
    knownAt: at(9000),
    operationId: 'op',
    operation: 'change-owner',
    requestedBy: { kind: 'apiKey', id: 'dashboard' },
    eventIds: [request.id, 'rejection'],
  }

  it('cites the request and its rejection, and does not report the operation as confirmed', () => {
    const events = [...acceptedEvents, rejection('accepted-but-not-done')]
    expect(findAnomaliesOfKind('accepted-but-not-done', events)).toEqual([expectedAnomaly])
    expect(findAnomaliesOfKind('confirmed-by-reconciliation', events)).toEqual([])
  })

  it('lists the reconciliation check as evidence if an earlier release wrongly confirmed the operation', () => {
    const events = [...acceptedEvents, check('anna')]
    expect(findAnomaliesOfKind('accepted-but-not-done', events)).toEqual([
      { ...expectedAnomaly, occurredAt: at(8000), eventIds: [request.id, 'check'] },
    ])
    expect(findAnomaliesOfKind('confirmed-by-reconciliation', events)).toEqual([])
  })

  it('does not change if the room is reconciled again after the operation was rejected', () => {
    const events = [...acceptedEvents, rejection('accepted-but-not-done'), check('ben')]
    expect(findAnomaliesOfKind('accepted-but-not-done', events)).toEqual([expectedAnomaly])
  })

  it.each([
    ['is open', []],
    ['was confirmed by a check', [check('ben')]],
    ['was proven by a later callback', [fact(ownerChanged('ben', 'eva'), 5000), check('eva')]],
    ['had no clear response', [rejection('not-as-requested')]],
  ])('ignores an operation that %s', (_, laterEvents) => {
    expect(findAnomaliesOfKind('accepted-but-not-done', [...acceptedEvents, ...laterEvents])).toEqual([])
  })
})
