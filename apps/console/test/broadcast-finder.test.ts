import { describe, expect, it } from 'vitest'
import { createBroadcastFinder } from '../src/room/broadcast-finder.js'

const at = (ms: number): string => new Date(Date.UTC(2026, 2, 1) + ms).toISOString()

describe('the broadcast of a destroy that a check confirmed', () => {
  // The check found a newer room, whose time of creation is in whole seconds.
  const owners = [
    { life: 1, eventId: 'create', since: at(0), until: null, untilWithin: { after: at(0), by: at(9_999) }, recordedAt: at(10) },
    { life: 2, eventId: 'check', since: at(10_000), until: null, recordedAt: at(20_000) },
  ]
  const findLife = (requestedAt: string, confirmation: object): number =>
    createBroadcastFinder(owners, 2).findByOperation({
      kind: 'destroy-room',
      requestedAt,
      confirmation: { source: 'reconciliation', ...confirmation },
    })

  it('is the earlier one if the room was created again in the second of the request', () => {
    expect(findLife(at(10_200), { eventId: 'destroy', occurredAt: at(9_999) })).toBe(1)
  })

  it('is the earlier one if the confirming event begins the next broadcast', () => {
    expect(findLife(at(5_000), { eventId: 'check', occurredAt: at(20_000) })).toBe(1)
  })
})

describe('the broadcast of a create that a check confirmed', () => {
  it('is the new one, also after its late callback has arrived', () => {
    const owners = [
      { life: 1, eventId: 'first', since: at(0), until: at(5_000), recordedAt: at(10) },
      { life: 2, eventId: 'late callback', operationId: 'create', since: at(10_020), until: null, recordedAt: at(70_000) },
    ]
    const confirmation = { source: 'reconciliation', eventId: 'check', occurredAt: at(40_000) }
    const create = { operationId: 'create', kind: 'create-room', requestedAt: at(10_000), confirmation }

    expect(createBroadcastFinder(owners, 2).findByOperation(create)).toBe(2)
  })
})
