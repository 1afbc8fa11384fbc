import { yieldIfBusy } from '#async'
import type { Projections } from '#store/projections'
import { isImported, toRoomStreamName, type RecordedFact, type RoomProjectionEntry } from '#room'
import { groupByNearbyRevision } from './timeline/segment-reader.js'

export interface ProjectionTarget {
  readonly emitted: 'roomHistory' | 'ownerTrail'
  readonly roomId: string
}

export type ProjectionReader = Pick<Projections, 'readEmittedFor'>

/**
 * Reads the entries that a projection emitted for the given facts, in recording order. Every fact has an entry. If the server does not have
 * an entry yet, this process computes it.
 */
export const readProjectedEntries = async <Entry extends RoomProjectionEntry>(
  projections: ProjectionReader,
  { emitted, roomId }: ProjectionTarget,
  facts: readonly RecordedFact[],
): Promise<readonly Entry[]> => {
  const stream = toRoomStreamName(roomId)
  const sources = facts.map((fact) => ({ ...fact, stream })).toSorted((a, b) => a.revision - b.revision)
  const entries: (readonly unknown[])[] = []
  for (const run of groupByNearbyRevision(sources, ({ revision }) => revision)) {
    await yieldIfBusy()
    entries.push(await projections.readEmittedFor(`${emitted}-${roomId}`, run))
  }
  // The projections do not emit these fields. Adding them there would make every EventStoreDB server emit all entries again.
  const addedFields = new Map(
    facts
      .filter((fact) => isImported(fact) || fact.metadata.clockOffsetMs !== undefined || fact.metadata.source === 'reconciliation')
      .map((fact) => {
        const { clockOffsetMs, window, roomCreatedAt } = fact.metadata
        return [fact.revision, { imported: isImported(fact) || undefined, clockOffsetMs, window, roomCreatedAt }]
      }),
  )
  return (entries.flat() as Entry[]).map((entry) =>
    addedFields.has(entry.revision) ? { ...entry, ...addedFields.get(entry.revision) } : entry,
  )
}
