import type { RecordedFact } from '../events/events.js'
import { isOkFinding } from '../events/ok-finding.js'
import { isTooLateForEndedLife } from '../time/lost-lives.js'
import type { RoomTimelineEntry } from '../time/timeline.js'

type Entry = RoomTimelineEntry<RecordedFact>

export interface ChangeAfterDestroy {
  readonly change: Entry
  /** The destroy that had ended the room. It is undefined if it is not in the timeline, as after retention. */
  readonly destroy: Entry | undefined
}

/** Returns the facts that show activity in a destroyed room. */
export const listChangesAfterDestroy = (timeline: readonly Entry[]): readonly ChangeAfterDestroy[] => {
  const changes: ChangeAfterDestroy[] = []
  let destroy: Entry | undefined
  for (const [index, entry] of timeline.entries()) {
    if (isChangeAfterDestroy(entry, timeline[index - 1], destroy)) {
      changes.push({ change: entry, destroy })
    }
    if (entry.fact.type === 'RoomDestroyed' && !entry.afterDestroy) {
      destroy = entry
    } else if (entry.beginsLife) {
      destroy = undefined
    }
  }
  return changes
}

const isChangeAfterDestroy = ({ summary, life, beginsLife, afterDestroy }: Entry, previous?: Entry, destroy?: Entry): boolean => {
  if (beginsLife) {
    return life > 1 && summary.type === 'RoomObserved'
  }
  if (!afterDestroy || summary.type === 'RoomDestroyed') {
    return false
  }
  // A response can follow a destroy without any further activity. An OK that follows its own callback repeats that callback.
  return !isOkFinding(summary) || (isTooLateForEndedLife(summary, destroy?.at) && previous?.summary.operationId !== summary.operationId)
}
