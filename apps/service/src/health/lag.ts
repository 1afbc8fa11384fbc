import type { Directory } from '#index'
import type { EventStore } from '#store'
import type { RoomLedger } from '#ledger'
import type { ProjectionStatus } from '#store/projections'

/**
 * How far behind, in the unit of the positions: events for a projection (on EventStoreDB those of the rooms), for positions in
 * the log itself events on SQLite and bytes on EventStoreDB. 0 = nothing left to read.
 */
export const lagOf = ({ position, head, caughtUp }: Pick<ProjectionStatus, 'position' | 'head' | 'caughtUp'>): number =>
  caughtUp || position >= head ? 0 : Number(head - position)

interface Indexed {
  readonly store: Pick<EventStore, 'head'>
  readonly directory: Pick<Directory, 'status'>
}

/** How far the search index is behind the end of the log. @throws StoreUnavailable */
export const lagOfIndex = async ({ store, directory }: Indexed): Promise<number> => {
  const head = await store.head()
  // The index says once and for all that it has caught up with the past: later events show in its position.
  return lagOf({ position: directory.status().position, head, caughtUp: false })
}

export interface IndexLag {
  /** How far the search index is behind, while it is: events with SQLite, bytes of the log with EventStoreDB. */
  readonly indexLag?: number
}

/** For answers out of the index. The store is asked only where the index is known to lack something. */
export const createIndexLag = (parts: Indexed & { readonly ledger: Pick<RoomLedger, 'newest'> }) => async (): Promise<IndexLag> => {
  const { position, caughtUp } = parts.directory.status()
  if (caughtUp && position >= parts.ledger.newest()) return {}
  const indexLag = await lagOfIndex(parts)
  return indexLag > 0 ? { indexLag } : {}
}
