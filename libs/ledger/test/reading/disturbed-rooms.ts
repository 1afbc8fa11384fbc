import fc from 'fast-check'
import { isFact, type RoomEvent } from '#room'
import { withStatistics } from '../../../room/test/ledgers.js'
import { arbitraryLongRooms } from '../../../room/test/recorded-rooms.js'

interface Disturbance {
  readonly kind: 'late' | 'duplicate'
  readonly place: number
  readonly delay: number
}

/** Records a fact later than before, or a second time under another ID, as earlier releases did with a reformatted retry. */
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
  // Only callbacks were stored twice. A `RoomObserved` event comes from a reconciliation check, which the vendor cannot retry.
  if (fact.type === 'RoomObserved') {
    return events
  }
  const metadata = { ...fact.metadata, recordedAt, callback: {} } as RoomEvent['metadata']
  return events.toSpliced(target, 0, { ...fact, id: `${fact.id}-copy-${number}`, metadata })
}

/** Generates rooms with late and duplicate facts. Removing creates and destroys makes some lives long. */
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
