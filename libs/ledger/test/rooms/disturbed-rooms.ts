import * as fc from 'fast-check'
import { isFact, type RoomEvent } from '#room'
import { withStatistics } from '../../../room/test/support/ledgers.js'
import { arbitraryLongRooms } from '../../../room/test/support/recorded-rooms.js'

interface Disturbance {
  readonly kind: 'late' | 'duplicate'
  readonly place: number
  readonly delay: number
}

/**
 * Makes one fact arrive late by moving it toward the end of the stream, or duplicates it under another ID. Stored ledgers can contain such
 * duplicates if the vendor retried a callback with different JSON formatting.
 */
const disturb = (events: readonly RoomEvent[], { kind, place, delay }: Disturbance, number: number): readonly RoomEvent[] => {
  const index = place % events.length
  const fact = events[index]
  if (!fact || !isFact(fact)) {
    return events
  }
  const target = Math.min(events.length, index + 1 + delay)
  const { recordedAt } = events[target - 1]!.metadata
  if (kind === 'late') {
    return events.toSpliced(target, 0, { ...fact, metadata: { ...fact.metadata, recordedAt } }).toSpliced(index, 1)
  }
  // Only a callback can be duplicated. A `RoomObserved` event comes from a reconciliation check, which the vendor cannot retry.
  if (fact.type === 'RoomObserved') {
    return events
  }
  const metadata = { ...fact.metadata, recordedAt, callback: {} } as RoomEvent['metadata']
  return events.toSpliced(target, 0, { ...fact, id: `${fact.id}-copy-${number}`, metadata })
}

/** Generates rooms with late and duplicate facts. Some rooms omit most create and destroy events, so that their broadcasts are long. */
export const arbitraryDisturbedRooms = fc
  .record({
    events: arbitraryLongRooms,
    keepEvery: fc.constantFrom(1, 4, 1_000),
    disturbances: fc.array(fc.record({ kind: fc.constantFrom('late', 'late', 'duplicate'), place: fc.nat(200), delay: fc.nat(60) }), {
      maxLength: 6,
    }),
  })
  .map(({ events, keepEvery, disturbances }) => {
    const remaining = events
      .filter(({ type }, index) => !['RoomCreated', 'RoomDestroyed'].includes(type) || index % keepEvery === 0)
      .map((event) => (isFact(event) ? withStatistics(event) : event))
    return disturbances.reduce(disturb, remaining as readonly RoomEvent[]).map((event, revision) => ({ ...event, revision }))
  })
