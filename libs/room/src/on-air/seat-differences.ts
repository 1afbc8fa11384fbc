/** Compares the seats that the ledger has recorded for a broadcast with the seats that a reconciliation check read from the vendor. */
import { matchesErasedText } from '../erased-values.js'
import { maxTimestamp } from '../timeline.js'
import type { OnAirEvent, Seat } from './events.js'
import { getOccupiedSeats, type RoomLifeBounds } from './periods.js'

export interface SeatObservation {
  /** The room's complete seat list. Any seat that is missing from the list is free or no longer exists. */
  readonly seats: readonly Seat[]
  /** When the request to the vendor began. */
  readonly observedAt: string
  /** When the previous reconciliation check of the room's seats took place, if there was one. */
  readonly previousCheckAt?: string | undefined
}

export interface SeatDifferences {
  /** The seats whose occupant differs from the recorded occupant, ordered by index. */
  readonly seats: readonly Seat[]
  /** The last time at which the ledger was known to be correct about all of these seats, or `null` if there is no such time. */
  readonly lastKnownAt: string | null
}

/**
 * Returns the seats that differ between the ledger and the vendor's response. Returns `stale` if an event for one of those seats
 * occurred or was recorded after the request began, because the response may then be out of date.
 */
export const findSeatDifferences = (
  life: RoomLifeBounds,
  events: readonly OnAirEvent[],
  { seats: observedSeats, observedAt, previousCheckAt = '' }: SeatObservation,
): SeatDifferences | 'stale' => {
  const recordedHolders = toHolderMap(getOccupiedSeats(life, events))
  const observedHolders = toHolderMap(observedSeats)
  const knownHolders = new Set(
    events.flatMap((event) => (event.type === 'SeatsChanged' ? event.data.seats.map(({ account }) => account) : [])),
  )
  // The vendor still names an erased account that has not left its seat.
  const mayBeErasedHolder = ({ index, account }: Seat): boolean =>
    account !== null && !knownHolders.has(account) && matchesErasedText(recordedHolders.get(index) ?? '', account)
  const seats = [...new Set([...recordedHolders.keys(), ...observedHolders.keys()])]
    .map((index) => ({ index, account: observedHolders.get(index) ?? null }))
    .filter(({ index, account }) => account !== (recordedHolders.get(index) ?? null))
    .filter((seat) => !mayBeErasedHolder(seat))
    .toSorted((a, b) => a.index - b.index)

  const lifeStart = life.startedAt ?? life.startedWithin?.after ?? ''
  const knownTimes: string[] = []
  for (const { index } of seats) {
    const reports = events.filter((event) => event.type === 'SeatsChanged' && event.data.seats.some((seat) => seat.index === index))
    if (reports.some(({ metadata }) => metadata.occurredAt > observedAt || metadata.recordedAt > observedAt)) {
      return 'stale'
    }
    const times = [lifeStart, previousCheckAt, ...reports.map(({ metadata }) => metadata.occurredAt)]
    knownTimes.push(times.reduce(maxTimestamp))
  }
  // Also discard the result if the broadcast appears to start after the check. This can happen if the vendor's clock is ahead of ours.
  const [earliest = ''] = knownTimes.toSorted()
  return earliest > observedAt ? 'stale' : { seats, lastKnownAt: earliest || null }
}

const toHolderMap = (seats: readonly Seat[]): ReadonlyMap<number, string | null> =>
  new Map(seats.map(({ index, account }) => [index, account]))
