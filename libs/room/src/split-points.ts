import { getInitialLifecycle } from './emptied-lives.js'
import type { RecordedFact } from './events.js'
import type { RoomState } from './room-state.js'
import { buildRoomTimeline, summarizeFact, type LifecycleState, type RoomTimelineEntry } from './timeline.js'

/**
 * A position in a room's stream after the room was destroyed and before it was created again. Events on one side do not affect the other
 * side, so the history and owners on either side can be read without loading the whole stream.
 */
export interface SplitPoint {
  /** The revision of the first event after the split point. */
  readonly revision: number
  /** The number of broadcasts before the split point. */
  readonly life: number
  /** When the room was created again. A late event that occurred at or before this time invalidates the split point. */
  readonly createdAt: string
}

export const getLifecycleAtSplit = ({ life }: Pick<SplitPoint, 'life'>): LifecycleState => ({ life, isOpen: false })

/** Returns the split points among the events in a room's state, in stream order. */
export const findSplitPoints = ({ facts, snapshot, emptied }: Pick<RoomState, 'facts' | 'snapshot' | 'emptied'>): readonly SplitPoint[] => {
  const placed = buildRoomTimeline(facts, summarizeFact, getInitialLifecycle({ snapshot, emptied }))
  /** Element `i` is the lowest stream revision among the events from index `i` onward. */
  const lowestRevisionFrom = placed.map(({ fact }) => fact.revision)
  for (let index = placed.length - 2; index >= 0; index -= 1) {
    lowestRevisionFrom[index] = Math.min(lowestRevisionFrom[index]!, lowestRevisionFrom[index + 1]!)
  }
  const splitPoints: SplitPoint[] = []
  let highestRevision = snapshot?.last.factRevision ?? -1
  let lastEffective: RoomTimelineEntry<RecordedFact> | undefined
  for (const [index, next] of placed.entries()) {
    const { fact, summary, at, life, beginsLife, afterDestroy } = next
    const isUnmovedCreate = beginsLife && summary.type === 'RoomCreated' && at === summary.occurredAt
    if (isUnmovedCreate && lastEffective?.summary.type === 'RoomDestroyed' && highestRevision < lowestRevisionFrom[index]!) {
      splitPoints.push({ revision: highestRevision + 1, life: life - 1, createdAt: at })
    }
    highestRevision = Math.max(highestRevision, fact.revision)
    if (!afterDestroy && summary.exists !== false) {
      lastEffective = next
    }
  }
  return splitPoints
}
