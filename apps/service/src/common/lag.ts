import type { ProjectionStatus } from '#store/projections'

/**
 * Returns how far a projection or read model is behind, or 0 if it has nothing left to read. The unit is that of the positions.
 * Projections count events (on EventStoreDB, only room events). Log positions count events on SQLite and bytes on EventStoreDB.
 */
export const calculateLag = ({ position, head, caughtUp }: Pick<ProjectionStatus, 'position' | 'head' | 'caughtUp'>): number =>
  caughtUp || position >= head ? 0 : Number(head - position)

/**
 * Returns how far a read model is behind the head of the log. The `caughtUp` flag is ignored, because it stays true once the
 * initial catch-up is done.
 */
export const calculateReadModelLag = (position: bigint, head: bigint): number => calculateLag({ position, head, caughtUp: false })
