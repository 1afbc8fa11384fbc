import type { Projector } from '#index/projectors'
import type { ProjectionStatus } from '#store/projections'

/**
 * Returns how far a projection or read model is behind, or 0 if it has caught up. For a projection, the lag is a number of events (on
 * EventStoreDB, only room events count). For a read model, it is measured in events on SQLite and in bytes on EventStoreDB.
 */
export const calculateLag = ({ position, head, caughtUp }: Pick<ProjectionStatus, 'position' | 'head' | 'caughtUp'>): number =>
  caughtUp || position >= head ? 0 : Number(head - position)

/**
 * Returns how far a read model is behind the head of the log. The `caughtUp` flag is ignored, because it stays true once the
 * initial catch-up is done.
 */
export const calculateReadModelLag = (position: bigint, head: bigint): number => calculateLag({ position, head, caughtUp: false })

const collectedEventsWaitMs = 250

/** A read model collects events while nobody queries it. That is no lag, so let it apply them before you measure. */
export const applyCollectedEvents = (readModel: Pick<Projector, 'waitFor'>, head: bigint): Promise<boolean> =>
  readModel.waitFor(head, collectedEventsWaitMs)
