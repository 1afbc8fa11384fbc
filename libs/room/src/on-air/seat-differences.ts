/** Compares the recorded seats of a life with the seats that a reconciliation check read from the vendor. */
import type { OnAirEvent, Seat } from './events.js'
import { getOccupiedSeats, type LifeTimes } from './periods.js'

export interface SeatObservation {
  /** The room's whole seat list. A seat that it does not list is free, or no longer exists. */
  readonly seats: readonly Seat[]
  /** When the request to the vendor began. */
  readonly observedAt: string
  /** When an earlier check last confirmed or corrected all seats. */
  readonly previousCheckAt?: string | undefined
}

export interface SeatDifferences {
  /** The seats whose holder is not the recorded one, ordered by index. */
  readonly seats: readonly Seat[]
  /** The last time at which the old holders of all these seats were known, or `null` if they never were. */
  readonly lastKnownAt: string | null
}

/** Returns `overtaken` if a seat that differs was reported after the check began, because the vendor's response may then be stale. */
export const findSeatDifferences = (
  life: LifeTimes,
  events: readonly OnAirEvent[],
  { seats: observedSeats, observedAt, previousCheckAt = '' }: SeatObservation,
): SeatDifferences | 'overtaken' => {
  const recordedHolders = toHolderMap(getOccupiedSeats(life, events))
  const observedHolders = toHolderMap(observedSeats)
  const seats = [...new Set([...recordedHolders.keys(), ...observedHolders.keys()])]
    .map((index) => ({ index, account: observedHolders.get(index) ?? null }))
    .filter(({ index, account }) => account !== (recordedHolders.get(index) ?? null))
    .toSorted((a, b) => a.index - b.index)

  const lifeStart = life.startedAt ?? life.startedWithin?.after ?? ''
  const knownTimes: string[] = []
  for (const { index } of seats) {
    const reports = events.filter((event) => event.type === 'SeatsChanged' && event.data.seats.some((seat) => seat.index === index))
    if (reports.some(({ metadata }) => metadata.occurredAt > observedAt || metadata.recordedAt > observedAt)) {
      return 'overtaken'
    }
    const times = [lifeStart, previousCheckAt, ...reports.map(({ metadata }) => metadata.occurredAt)]
    knownTimes.push(times.toSorted().at(-1)!)
  }
  // The vendor's clock may be ahead of ours, so the life can appear to start after the check.
  const [earliest = ''] = knownTimes.toSorted()
  return earliest > observedAt ? 'overtaken' : { seats, lastKnownAt: earliest || null }
}

const toHolderMap = (seats: readonly Seat[]): ReadonlyMap<number, string | null> =>
  new Map(seats.map(({ index, account }) => [index, account]))
