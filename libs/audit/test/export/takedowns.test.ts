import { describe, expect, it } from 'vitest'
import type { EventToAppend } from '#store'
import { at, created, destroyed, destructionRequested, ownerChanged, roomEvent } from '../../../index/test/support/room-events.js'
import type { ExportFilter } from '../../src/event-filter.js'
import type { StatedEnd } from '../../src/export/statement.js'
import { createOwnerChangeCollector } from '../../src/export/verify/owner-changes.js'

const period = { from: at(0) }
const actor = { kind: 'account', id: 'intruder' } as const
const creation = roomEvent(created('r', 'anna'), 1)
const transfer = roomEvent(ownerChanged('r', 'anna', 'ben'), 2)
const request = roomEvent(destructionRequested('r', 'op'), 3)
const endByCommand = roomEvent(destroyed('r'), 4, { operationId: 'op' })
const endByOther = roomEvent(destroyed('r'), 4, { actor })

const listTakedowns = (events: readonly EventToAppend[], filter: ExportFilter, takedown?: StatedEnd['takedown']) => {
  const collector = createOwnerChangeCollector()
  for (const [revision, event] of events.entries()) {
    collector.add({ ...event, stream: 'room-r', revision }, revision)
  }
  return collector.summarize(filter, { earlierBroadcasts: [{ roomId: 'r', at: at(4), takedown }] }).takedowns
}

describe("the ledger's statement about an earlier broadcast", () => {
  it.each([
    ['the export has no period', [endByCommand], { roomId: 'r' }],
    ['the broadcast began in the period', [creation, endByCommand], period],
    ['the events name the owner, and another account ended the broadcast', [transfer, endByOther], period],
    ['the command was sent for nobody', [request, endByCommand], period],
  ])('cannot remove a takedown if %s', (_, events, filter) => {
    expect(listTakedowns(events, filter)).toMatchObject([{ at: at(4), eventId: events.at(-1).id }])
  })

  it('cannot replace the owner or the kind of ending that the events prove', () => {
    const takedown = { kind: 'command', actor, owner: 'carl', requestedBy: { kind: 'apiKey', id: 'key', onBehalfOf: 'anna' } } as const

    expect(listTakedowns([transfer, endByOther], { ...period, owner: 'anna' }, takedown)).toMatchObject([{ kind: 'other', owner: 'ben' }])
  })

  it('adds the owner to a takedown that the events prove', () => {
    const takedowns = listTakedowns([request, endByCommand], period, { kind: 'command', actor, owner: 'anna' })

    expect(takedowns).toMatchObject([{ kind: 'command', owner: 'anna', eventId: endByCommand.id, isStated: true }])
  })

  it('decides if the request, which may have been sent for the owner, lies before the period', () => {
    expect(listTakedowns([transfer, endByCommand], period)).toEqual([])
  })

  it('decides if an apparent takeover may have returned the room to its host', () => {
    const transfers = [transfer, roomEvent(ownerChanged('r', 'ben', 'anna'), 3, { actor })]

    expect(listTakedowns([...transfers, roomEvent(destroyed('r'), 4)], period)).toEqual([])
  })
})
