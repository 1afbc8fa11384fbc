import { describe, expect, it } from 'vitest'
import { findSeatDifferences, type OnAirEvent, type Seat } from '#room'

const at = (minute: number): string => new Date(Date.UTC(2026, 10, 10, 13, minute)).toISOString()
const life = { startedAt: at(0), endedAt: null }
const seatsChanged = (minute: number, ...seats: Seat[]): OnAirEvent => ({
  id: String(minute),
  type: 'SeatsChanged',
  data: { roomId: 'show', seats },
  metadata: { occurredAt: at(minute), recordedAt: at(minute), source: 'callback' },
})
const anna = { index: 0, account: 'anna' }
const ben = { index: 1, account: 'ben' }

describe('findSeatDifferences', () => {
  it('returns only the seats that differ, and treats unlisted seats as free', () => {
    const events = [seatsChanged(1, anna), seatsChanged(2, ben)]

    const differences = findSeatDifferences(life, events, { seats: [anna, { index: 2, account: null }], sentAt: at(9) })

    expect(differences).toEqual({ seats: [{ index: 1, account: null }], lastKnownAt: at(2), isComplete: true })
  })

  it('sets lastKnownAt to the start of the broadcast, or to the previous reconciliation check if there was one', () => {
    const events = [seatsChanged(-5, ben)]

    expect(findSeatDifferences(life, events, { seats: [ben], sentAt: at(9) })).toEqual({
      seats: [ben],
      lastKnownAt: at(0),
      isComplete: true,
    })
    expect(findSeatDifferences(life, events, { seats: [ben], sentAt: at(9), previousCheckAt: at(7) })).toMatchObject({
      lastKnownAt: at(7),
    })
  })

  it('does not put an erased account back in its seat, but notices that a known account has taken the seat', () => {
    const events = [seatsChanged(1, { index: 0, account: 'erased:1' }, ben)]
    const find = (...seats: Seat[]) => findSeatDifferences(life, events, { seats, sentAt: at(9) })

    expect(find(anna, ben)).toMatchObject({ seats: [] })
    expect(find({ ...ben, index: 0 })).toMatchObject({ seats: [{ account: 'ben' }, { account: null }] })
  })

  it('discards a response that a newer callback contradicts', () => {
    expect(findSeatDifferences(life, [seatsChanged(10, ben)], { seats: [], sentAt: at(9) })).toMatchObject({
      seats: [],
      isComplete: false,
    })
  })

  it('leaves out only the seats and accounts that a callback within the grace period is about', () => {
    const events = [seatsChanged(1, anna, ben), seatsChanged(8, { ...ben, index: 2 })]
    const find = (graceMs: number) => findSeatDifferences(life, events, { seats: [ben], sentAt: at(9) }, graceMs)

    expect(find(60_001)).toEqual({ seats: [{ index: 0, account: null }], lastKnownAt: at(1), isComplete: false })
    expect(find(60_000).seats.map(({ index }) => index)).toEqual([0, 1, 2])
  })
})
