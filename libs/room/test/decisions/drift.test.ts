import { describe, expect, it } from 'vitest'
import { decideDrift, foldRoom } from '../../src/index.js'
import { append, at, buildObservation, created, ownerChanged } from '../support/fixtures.js'

const graceMs = 10_000
const room = foldRoom([created('anna', { roomName: 'a' }).at(0)])

const describeBounds = (events) => events.map(({ event, metadata }) => [event.type, metadata.occurredAfter, metadata.occurredAt])

describe("the bounds of the scan's finding", () => {
  const earlierReads = {
    'a lost rename': { owner: 'anna', info: { roomName: 'b' } },
    'a field that no callback has': { owner: 'anna', info: { roomName: 'a', notice: 'n' } },
  }

  it.each(Object.entries(earlierReads))('allow for the lag of the read that stored %s', (_, response) => {
    const state = append(room, decideDrift(room, buildObservation(response, 100_000), graceMs), 110_000)
    expect(state.facts.length).toBeGreaterThan(1)
    const [destroy] = describeBounds(decideDrift(state, buildObservation({ exists: false }, 200_000), graceMs))
    expect(destroy).toEqual(['RoomDestroyed', at(90_000), at(200_000)])
  })

  it('allow for the lag of the read that last showed the old owner', () => {
    const state = append(room, decideDrift(room, buildObservation(earlierReads['a lost rename'], 100_000), graceMs), 110_000)
    const [transfer] = describeBounds(decideDrift(state, buildObservation({ owner: 'ben' }, 200_000), graceMs))
    expect(transfer).toEqual(['OwnerChanged', at(90_000), at(200_000)])
  })

  it('reach the end of a slow read to within 1.5 s', () => {
    const read = buildObservation({ owner: 'ben', vendorTime: { earliest: at(100_000), latest: at(108_000) } }, 100_000)
    expect(describeBounds(decideDrift(room, read, graceMs))[0]).toEqual(['OwnerChanged', at(0), at(106_500)])
  })
})

describe('a read that contradicts an old transfer', () => {
  it.each([
    ['is dropped if the slow callback has just arrived', 'callback', 95_000, []],
    ['counts if the callback arrived a grace period ago', 'callback', 90_000, ['OwnerChanged', 'RoomObserved']],
    ['counts if an earlier scan has just recorded the transfer', 'reconciliation', 95_000, ['OwnerChanged', 'RoomObserved']],
  ])('%s', (_, source, recordedMs, types) => {
    const state = foldRoom([created('anna').at(0), ownerChanged('anna', 'ben').at(85_000, { source, recordedAt: at(recordedMs) })])
    expect(decideDrift(state, buildObservation({ owner: 'anna' }, 100_000), graceMs).map(({ event }) => event.type)).toEqual(types)
  })
})
