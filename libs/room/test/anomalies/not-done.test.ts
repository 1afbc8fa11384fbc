import { describe, expect, it } from 'vitest'
import type { RoomEvent } from '../../src/index.js'
import { accepted, at, created, fact, observed, ownerChanged, recorded, requested } from '../fixtures.js'
import { findAnomaliesOfKind } from './fixtures.js'

describe('operations that the vendor said OK to and did not do', () => {
  const request = requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 1000)
  const begin = [fact(created('anna'), 0), request, accepted('op', 1100)]
  const rejection = (cause: string): RoomEvent =>
    recorded(
      { type: 'RequestRejected', data: { operationId: 'op', vendor: { errorCode: 0 }, cause } },
      { source: 'command', recordedAt: at(9000), occurredAt: at(9000) },
      { id: 'rejection' },
    )
  /** As the version before wrote it, whatever the look showed. */
  const look = (owner: string): RoomEvent =>
    fact(observed(true, owner), 8000, { source: 'reconciliation', operationId: 'op', recordedAt: at(9000) }, { id: 'look' })
  const found = {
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

  it('given one, then it is shown by what was asked and by its rejection, and confirmed by nothing', () => {
    const events = [...begin, rejection('accepted-but-not-done')]
    expect(findAnomaliesOfKind('accepted-but-not-done', events)).toEqual([found])
    expect(findAnomaliesOfKind('confirmed-by-reconciliation', events)).toEqual([])
  })

  it('given one that an older version took for confirmed, then it is shown by what was asked and by the look that contradicts it', () => {
    const events = [...begin, look('anna')]
    expect(findAnomaliesOfKind('accepted-but-not-done', events)).toEqual([
      { ...found, occurredAt: at(8000), eventIds: [request.id, 'look'] },
    ])
    expect(findAnomaliesOfKind('confirmed-by-reconciliation', events)).toEqual([])
  })

  it('given what came after its end, then it is shown by the same', () => {
    const events = [...begin, rejection('accepted-but-not-done'), look('ben')]
    expect(findAnomaliesOfKind('accepted-but-not-done', events)).toEqual([found])
  })

  it.each([
    ['is open', []],
    ['was confirmed by a look', [look('ben')]],
    ['was proven by the vendor since', [fact(ownerChanged('ben', 'eva'), 5000), look('eva')]],
    ['had no clear answer', [rejection('not-as-requested')]],
  ])('given one that %s, then there is none', (_, more) => {
    expect(findAnomaliesOfKind('accepted-but-not-done', [...begin, ...more])).toEqual([])
  })
})
