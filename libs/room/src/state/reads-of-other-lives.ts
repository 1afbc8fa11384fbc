/**
 * Finds the reads that were moved into a life, but contradict the create or destroy callback that they passed. Two stories fit such a read:
 * an owner change of this life was lost, or the read saw another life whose callbacks were lost. The timeline tells the first story, so the
 * time outside the life is marked for the second.
 */
import { isOkFinding } from '../events/ok-finding.js'
import { isBoundaryCallback } from '../time/dated-fact.js'
import type { RoomTimelineEntry } from '../time/timeline.js'

export type LifeFact<T> = RoomTimelineEntry<T> & { readonly mayShowLaterLife?: true }

/** True for a read whose owner differs from the boundary's, and is named by no callback in the read's window. */
const contradictsBoundary = <T>(
  { summary: read }: RoomTimelineEntry<T>,
  { summary: boundary }: RoomTimelineEntry<T>,
  facts: readonly RoomTimelineEntry<T>[],
): boolean => {
  const { window, to: owner } = read
  if (!window || owner === undefined || isOkFinding(read) || !isBoundaryCallback(boundary) || (boundary.to ?? owner) === owner) {
    return false
  }
  return !facts.some(
    ({ summary: { source, from, to }, at }) =>
      source === 'callback' && (from === owner || to === owner) && window.after < at && at <= window.by,
  )
}

/**
 * Returns a read that was moved after the life's create, but may have seen an earlier life.
 * @param facts The facts of one life.
 */
export const findReadOfEarlierLife = <T>(facts: readonly RoomTimelineEntry<T>[]): RoomTimelineEntry<T> | undefined => {
  const [start] = facts
  return start && facts.find((entry) => entry.summary.occurredAt < start.at && contradictsBoundary(entry, start, facts))
}

/**
 * If a read was moved before the life's destroy, but may have seen a later life, adds it again at its own time, where it has no effect.
 * @param facts The facts of one life.
 */
export const withReadOfLaterLife = <T>(facts: readonly RoomTimelineEntry<T>[]): readonly LifeFact<T>[] => {
  const end = facts.find(({ summary }) => summary.type === 'RoomDestroyed')
  const read =
    end && facts.findLast((entry) => !entry.afterDestroy && entry.summary.occurredAt > end.at && contradictsBoundary(entry, end, facts))
  if (!read) {
    return facts
  }
  const at = read.summary.occurredAt
  const index = facts.findLastIndex((entry) => entry.at <= at) + 1
  const copy: LifeFact<T> = { ...read, at, beginsLife: false, afterDestroy: true, mayShowLaterLife: true }
  return facts.toSpliced(index, 0, copy)
}
