import { summarizeFact, placeFacts, type PlacedFact, type LifecycleState } from './timeline.js'
import type { RecordedFact } from './events.js'
import type { RoomState } from './room-state.js'

/**
 * A place between two lives where a room's stream can be cut: no fact on one side says anything of the other side. So the history
 * and the owners of some lives can be read without the rest.
 */
export interface SplitPoint {
  /** Of the first event behind it. */
  readonly revision: number
  /** How many lives stand before it. */
  readonly life: number
  /** When the life behind it was created. A fact that happened then or earlier, and is recorded later, makes the cut invalid. */
  readonly createdAt: string
}

/** Where a room stands at a cut. */
export const getLifecycleAtSplit = ({ life }: Pick<SplitPoint, 'life'>): LifecycleState => ({ life, isOpen: false })

/** The cuts among the facts that are held, in their order. */
export const findSplitPoints = ({ facts: sorted, snapshot: past }: Pick<RoomState, 'facts' | 'snapshot'>): readonly SplitPoint[] => {
  const placed = placeFacts(sorted, summarizeFact, past?.from)
  /** Of each fact, the first that was recorded of it and those behind it. */
  const firstBehind = placed.map(({ fact }) => fact.revision)
  for (let index = placed.length - 2; index >= 0; index -= 1) {
    firstBehind[index] = Math.min(firstBehind[index]!, firstBehind[index + 1]!)
  }
  const cuts: SplitPoint[] = []
  let newest = past?.last.factRevision ?? -1
  let last: PlacedFact<RecordedFact> | undefined
  for (const [index, next] of placed.entries()) {
    const { fact, summary: moment, at, life, beginsLife: begins, afterDestroy } = next
    const isFirst = begins && moment.type === 'RoomCreated' && at === moment.occurredAt
    if (isFirst && last?.summary.type === 'RoomDestroyed' && newest < firstBehind[index]!) {
      cuts.push({ revision: newest + 1, life: life - 1, createdAt: at })
    }
    newest = Math.max(newest, fact.revision)
    if (!afterDestroy && moment.exists !== false) {
      last = next
    }
  }
  return cuts
}
