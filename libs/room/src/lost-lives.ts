/** Detects a life whose create was lost, from the destroy callback that ended it. */
import type { RoomEventMetadata } from './events.js'

/** The fields of a fact that show whether the room existed. */
interface LifeEvidence extends Pick<RoomEventMetadata, 'occurredAt' | 'timeSource' | 'source'> {
  readonly type: string
  readonly exists?: boolean | undefined
}

/** Reports of a room's end that are at most this far apart describe the same end, because their clocks differ. */
const sameEndToleranceMs = 60_000

const isMuchLater = (time: string, earlier: string): boolean => Date.parse(time) - Date.parse(earlier) > sameEndToleranceMs

/**
 * True if a fact about a destroyed room is the destroy of another life. Only the vendor's `EventTime` is proof, because a
 * receipt time may belong to a delayed callback about the earlier end.
 * @param endedAt when the previous life ended; undefined if that destroy is not among the facts of a compacted room
 */
export const provesAnotherLife = ({ type, source, timeSource, occurredAt }: LifeEvidence, endedAt: string | undefined): boolean => {
  const isTimedDestroy = type === 'RoomDestroyed' && source === 'callback' && timeSource === 'eventTime'
  return isTimedDestroy && (endedAt === undefined || isMuchLater(occurredAt, endedAt))
}

type SortedFacts = readonly { readonly summary: LifeEvidence }[]

/**
 * Finds the first fact of the next life, if only that life's destroy proves that it existed.
 * @param start index of the first fact after the previous life ended
 * @returns the fact's index, or undefined if no destroy proves a life before a create or a reconciliation check begins one
 */
export const findLostLifeStart = (sorted: SortedFacts, start: number, endedAt: string | undefined): number | undefined => {
  for (let index = start; index < sorted.length; index += 1) {
    const { summary } = sorted[index]!
    if (summary.type === 'RoomCreated' || (summary.type === 'RoomObserved' && summary.exists !== false)) {
      return undefined
    }
    if (provesAnotherLife(summary, endedAt)) {
      return findFirstFact(sorted, start, index)
    }
  }
  return undefined
}

/** Walks back from a destroy to the last evidence that the room was gone. Facts before that evidence are not part of this life. */
const findFirstFact = (sorted: SortedFacts, start: number, destroyIndex: number): number => {
  const destroyedAt = sorted[destroyIndex]!.summary.occurredAt
  let first = destroyIndex
  for (let index = destroyIndex - 1; index >= start; index -= 1) {
    const { type, exists, occurredAt } = sorted[index]!.summary
    // A check that finds no room just before the destroy saw this same destroy, but was dated by our clock.
    if (type === 'RoomDestroyed' || (exists === false && isMuchLater(destroyedAt, occurredAt))) {
      break
    }
    if (exists !== false) {
      first = index
    }
  }
  return first
}
