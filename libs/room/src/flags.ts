/** Marks rooms in a list that need a look; see `IndexedRoom` of the index. */
import { followsGap, livesIn, ownersOf } from './as-of.js'
import { isUnexplained } from './observation.js'
import { isOdd } from './operations.js'
import { momentOf, placeFacts } from './timeline.js'
import { isOwnerRequested, ownersFoundByLooks } from './unreported.js'
import type { RoomState } from './room-state.js'

export type RoomFlag = 'gap' | 'late' | 'uncertain' | 'anomaly'

/**
 * Flags that follow from the facts alone. `foundOwners` are an anomaly too, unless a request of ours explains them. Takes time in
 * proportion to the facts that are held.
 */
export const flagsOfFacts = ({ sorted, past }: Pick<RoomState, 'sorted' | 'past'>) => {
  const placed = placeFacts(sorted, momentOf, past?.from)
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
      livesIn(placed).some((life) =>
        ownersOf(life).some((owner, index, owners) => isNew(owner.by.at) && followsGap(owner, owners[index - 1])),
      ),
    late:
      past?.flags.late === true ||
      added.toReversed().some(({ fact: { revision }, life }) => isLate({ life, revision })) ||
      (past?.life !== undefined && isLate({ life: past.life.life, revision: past.lifeRevision })),
    anomaly:
      past?.flags.anomaly === true ||
      added.some(({ fact: { type, metadata }, begins, afterDestroy, life }) => {
        const isChangeAfterEnd = begins ? life > 1 && type === 'RoomObserved' : afterDestroy && type !== 'RoomDestroyed'
        return isChangeAfterEnd || metadata.claimedAt !== undefined
      }),
    foundOwners: ownersFoundByLooks(placed).filter(({ occurredAt }) => isNew(occurredAt)),
  }
}

/** The marks of a room in a list. */
export const flagsOf = (state: RoomState): readonly RoomFlag[] => {
  const { gap, late, anomaly, foundOwners } = flagsOfFacts(state)
  const { operations } = state
  const flags: Readonly<Record<RoomFlag, boolean>> = {
    gap,
    late,
    uncertain: operations.some(({ status }) => status === 'unresolved') || isUnexplained(state),
    anomaly: anomaly || operations.some(isOdd) || foundOwners.some((found) => !isOwnerRequested(operations, found)),
  }
  return (Object.keys(flags) as RoomFlag[]).filter((flag) => flags[flag])
}
