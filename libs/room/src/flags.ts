/** Marks rooms in a list that need a look; see `IndexedRoom` of the index. */
import { followsGap, groupIntoLives, getOwnerSpans } from './as-of.js'
import { needsReconciliation } from './observation.js'
import { isAnomalousOperation } from './operations.js'
import { summarizeFact, placeFacts } from './timeline.js'
import { isOwnerRequested, findReconciledOwnerChanges } from './unreported-changes.js'
import type { RoomState } from './room-state.js'

export type RoomFlag = 'gap' | 'late' | 'uncertain' | 'anomaly'

/**
 * Flags that follow from the facts alone. `foundOwners` are an anomaly too, unless a request of ours explains them. Takes time in
 * proportion to the facts that are held.
 */
export const computeFactFlags = ({ facts: sorted, snapshot: past }: Pick<RoomState, 'facts' | 'snapshot'>) => {
  const placed = placeFacts(sorted, summarizeFact, past?.from)
  const isNew = (at: string): boolean => !past || at > past.until
  const added = placed.filter(({ at }) => isNew(at))
  const firstRecorded = new Map<number, number>()
  const isLate = ({ life, revision }: { readonly life: number; readonly revision: number }): boolean => {
    const first = firstRecorded.get(life) ?? Infinity
    firstRecorded.set(life, Math.min(first, revision))
    return first < revision
  }
  return {
    gap:
      past?.flags.gap === true ||
      groupIntoLives(placed).some((life) =>
        getOwnerSpans(life).some((owner, index, owners) => isNew(owner.reportedBy.at) && followsGap(owner, owners[index - 1])),
      ),
    late:
      past?.flags.late === true ||
      added.toReversed().some(({ fact: { revision }, life }) => isLate({ life, revision })) ||
      (past?.life !== undefined && isLate({ life: past.life.life, revision: past.lifeRevision })),
    anomaly:
      past?.flags.anomaly === true ||
      added.some(({ fact: { type, metadata }, beginsLife: begins, afterDestroy, life }) => {
        const isChangeAfterEnd = begins ? life > 1 && type === 'RoomObserved' : afterDestroy && type !== 'RoomDestroyed'
        return isChangeAfterEnd || metadata.claimedAt !== undefined
      }),
    foundOwners: findReconciledOwnerChanges(placed).filter(({ occurredAt }) => isNew(occurredAt)),
  }
}

/** The marks of a room in a list. */
export const computeRoomFlags = (state: RoomState): readonly RoomFlag[] => {
  const { gap, late, anomaly, foundOwners } = computeFactFlags(state)
  const { operations } = state
  const flags: Readonly<Record<RoomFlag, boolean>> = {
    gap,
    late,
    uncertain: operations.some(({ status }) => status === 'unresolved') || needsReconciliation(state),
    anomaly: anomaly || operations.some(isAnomalousOperation) || foundOwners.some((found) => !isOwnerRequested(operations, found)),
  }
  return (Object.keys(flags) as RoomFlag[]).filter((flag) => flags[flag])
}
