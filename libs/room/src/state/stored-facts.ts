/** Prepares stored facts for the fold: without the metadata that no rule reads, and without duplicates. */
import type { RecordedFact, RoomEvent } from '../events/events.js'
import { compareFacts, getFactSortKey, withPlausibleTime } from '../time/timeline.js'
import { measureLargeData } from './memory-use.js'

/**
 * Converts an event to its compact in-memory form, and corrects an implausible timestamp. Metadata that the domain does not read is
 * dropped, because it would use most of the memory (especially the callback body). All results have the same object shape, which speeds up
 * property access.
 */
export const toInMemoryFact = ({ id, type, data, revision, metadata }: RecordedFact): RecordedFact => {
  const { source, actor, operationId, attribution, occurredAfter, window, roomCreatedAt, clockOffsetMs, erasure, callback } = metadata
  const { occurredAt, recordedAt, timeSource, claimedAt } = withPlausibleTime(metadata)
  const { receivedAt, receivedFrom } = callback ?? {}
  const isImported = receivedFrom === 'import'
  return {
    id,
    type,
    data,
    revision,
    metadata: {
      occurredAt,
      recordedAt,
      timeSource,
      claimedAt,
      occurredAfter,
      window,
      roomCreatedAt,
      clockOffsetMs,
      source,
      actor,
      operationId,
      attribution,
      erasure,
    },
    knownByBytes: (callback && callback.contentSha256 === undefined) || undefined,
    backfilled: receivedAt !== undefined || isImported ? { receivedAt, isImported } : undefined,
    largeDataBytes: measureLargeData(data),
  } as RecordedFact
}

/** Two instances of an earlier release could both store an event, under the same ID. Only the copy that was recorded first counts. */
export const keepFirstCopies = <Event extends RoomEvent>(events: readonly Event[]): readonly Event[] => {
  const firstCopies = new Map<string, Event>()
  for (const event of events) {
    if (event.revision < (firstCopies.get(event.id)?.revision ?? Infinity)) {
      firstCopies.set(event.id, event)
    }
  }
  return firstCopies.size === events.length ? events : [...firstCopies.values()]
}

/**
 * Sorts events by the time they occurred and removes duplicates. Earlier releases deduplicated callbacks by their bytes, so a retry with
 * different formatting may be stored as a second event with its own ID. In that case, only the copy that was recorded first is kept.
 */
export const sortAndDeduplicate = (facts: readonly RecordedFact[]): readonly RecordedFact[] => {
  const sorted = keepFirstCopies(facts).toSorted((a, b) => compareFacts(getFactSortKey(a), getFactSortKey(b)))
  if (!sorted.some(({ knownByBytes }) => knownByBytes)) {
    return sorted
  }
  const laterCopies = [...Map.groupBy(sorted, getFactContentKey).values()].flatMap((copies) =>
    copies.some(({ knownByBytes }) => knownByBytes) ? copies.toSorted((a, b) => a.revision - b.revision).slice(1) : [],
  )
  const duplicates = new Set(laterCopies)
  return sorted.filter((fact) => !duplicates.has(fact))
}

/**
 * Returns a key that is the same for events with the same content. It is needed for older events whose IDs were derived from the
 * callback's raw bytes, because their duplicates can have different IDs.
 */
export const getFactContentKey = ({
  type,
  data,
  metadata,
}: Pick<RecordedFact, 'type' | 'data'> & { readonly metadata: Pick<RecordedFact['metadata'], 'occurredAt' | 'actor'> }): string =>
  JSON.stringify([type, metadata.occurredAt, data, metadata.actor])
