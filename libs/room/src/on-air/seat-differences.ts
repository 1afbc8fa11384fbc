/** Compares the seats that the ledger has recorded for a broadcast with the seats that a reconciliation check read from the vendor. */
import { isNearRead } from '../decisions/drift.js'
import { getLatestReadTime, type ReadTimes } from '../decisions/room-read.js'
import { matchesErasedText } from '../events/erased-values.js'
import type { OnAirEvent, Seat } from './events.js'
import { getOccupiedSeats, type RoomLifeBounds } from './periods.js'
import { maxTimestamp } from '../time/timestamps.js'

export interface SeatObservation extends ReadTimes {
  /** The room's complete seat list. Any seat that is missing from the list is free or no longer exists. */
  readonly seats: readonly Seat[]
  /** The last time at which a check confirmed the room's seats, by the vendor's clock. */
  readonly previousCheckAt?: string | undefined
}

export interface SeatDifferences {
  /** The seats whose occupant differs from the recorded occupant, ordered by index. */
  readonly seats: readonly Seat[]
  /** The last time at which the ledger was known to be correct about all of these seats, or `null` if there is no such time. */
  readonly lastKnownAt: string | null
  /** False if another seat differs too, but the response may be out of date about it. */
  readonly isComplete: boolean
}

/**
 * Returns the seats that differ between the ledger and the vendor's response. It leaves out a seat if an event about that seat, or
 * about either occupant, is newer than the request or within `graceMs` of it.
 */
export const findSeatDifferences = (
  life: RoomLifeBounds,
  events: readonly (OnAirEvent & { readonly revision: number })[],
  observation: SeatObservation,
  graceMs = 0,
): SeatDifferences => {
  const { seats: observedSeats, previousCheckAt = '' } = observation
  const readAt = getLatestReadTime(observation)
  const recordedHolders = toHolderMap(getOccupiedSeats(life, events))
  const observedHolders = toHolderMap(observedSeats)
  const knownHolders = new Set(
    events.flatMap((event) => (event.type === 'SeatsChanged' ? event.data.seats.map(({ account }) => account) : [])),
  )
  // The vendor still names an erased account that has not left its seat.
  const mayBeErasedHolder = ({ index, account }: Seat): boolean =>
    account !== null && !knownHolders.has(account) && matchesErasedText(recordedHolders.get(index) ?? '', account)
  const differingSeats = [...new Set([...recordedHolders.keys(), ...observedHolders.keys()])]
    .map((index) => ({ index, account: observedHolders.get(index) ?? null }))
    .filter(({ index, account }) => account !== (recordedHolders.get(index) ?? null))
    .filter((seat) => !mayBeErasedHolder(seat))
    .toSorted((a, b) => a.index - b.index)

  const reports = differingSeats.length === 0 ? [] : events.flatMap((event) => (event.type === 'SeatsChanged' ? [event] : []))
  const recentSeats = reports
    .filter((event) => event.metadata.occurredAt > readAt || isNearRead(observation, graceMs, event))
    .flatMap(({ data }) => data.seats)
  // A callback about a move can list only the new seat.
  const isRecent = ({ index, account }: Seat): boolean =>
    recentSeats.some(
      (seat) => seat.index === index || (seat.account !== null && [account, recordedHolders.get(index)].includes(seat.account)),
    )
  const lifeStart = life.startedAt ?? life.startedWithin?.after ?? ''
  // The broadcast appears to start after the read if the vendor's clock is further ahead than estimated.
  const seats = lifeStart > readAt ? [] : differingSeats.filter((seat) => !isRecent(seat))

  const findLastKnownTime = ({ index }: Seat): string =>
    reports
      .filter(({ data }) => data.seats.some((seat) => seat.index === index))
      .map(({ metadata }) => metadata.occurredAt)
      .reduce(maxTimestamp, maxTimestamp(lifeStart, previousCheckAt < readAt ? previousCheckAt : ''))
  const [lastKnownAt] = seats.map(findLastKnownTime).toSorted()
  return { seats, lastKnownAt: lastKnownAt || null, isComplete: seats.length === differingSeats.length }
}

const toHolderMap = (seats: readonly Seat[]): ReadonlyMap<number, string | null> =>
  new Map(seats.map(({ index, account }) => [index, account]))
