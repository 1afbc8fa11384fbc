import type { Schemas } from '../api/client.js'
import { isSameValue } from '../components/same-value.js'

type Entry = Schemas['RoomHistoryItem']

export interface ShownChange extends Omit<Schemas['Change'], 'applied'> {
  /** Whether the newer report that was recorded first had another value or the same. Absent if the change was applied, or if unknown. */
  readonly lateness?: 'superseded' | 'already-recorded'
}

export interface LoadedHistory {
  readonly entries: readonly Entry[]
  /** False while pages remain to be loaded, or if a point in time hides the later entries. */
  readonly isComplete: boolean
}

/**
 * Returns an entry's changes for display. The API marks a change as not applied if any newer report of its field was recorded first. After a
 * repair, that report is a check that found this very change, so only the neighboring entries show whether the value was superseded.
 */
export const listShownChanges = (entry: Entry, { entries, isComplete }: LoadedHistory): readonly ShownChange[] => {
  if (entry.life === null) {
    return []
  }
  if (entry.afterDestroy || entry.changes.every(({ applied }) => applied)) {
    return entry.changes
  }
  // Within a millisecond, a late entry precedes those that were recorded before it.
  const timeline = entries
    .flatMap((other) => (other.life !== null && other.life === entry.life && !other.afterDestroy ? [other] : []))
    .toSorted((a, b) => Date.parse(a.occurredAt) - Date.parse(b.occurredAt) || b.revision - a.revision)
  const index = timeline.indexOf(entry)
  const newerEntries = timeline.slice(index + 1, timeline.findLastIndex(({ revision }) => revision < entry.revision) + 1)
  const olderChanges = timeline.slice(0, index).flatMap(({ changes }) => changes)
  const newerChanges = newerEntries.flatMap(({ changes }) => changes)

  return entry.changes.flatMap((change): ShownChange[] => {
    const { field, after, applied } = change
    if (applied) {
      return [change]
    }
    // A change of admins that was not applied lists only its own accounts, so it cannot be compared.
    if (field === 'admins' || newerChanges.some((newer) => newer.field === field && !isSameValue(newer.after, after))) {
      return [{ ...change, lateness: 'superseded' }]
    }
    if (!isComplete || timeline.some(({ erasedFields, omitted }) => omitted || erasedFields?.includes(field))) {
      return [change]
    }
    const before = olderChanges.findLast((older) => older.field === field)?.after ?? null
    // An update also repeats the fields that it did not change.
    return isSameValue(before, after) ? [] : [{ ...change, before, lateness: 'already-recorded' }]
  })
}

/** Returns true for a check, unless its entry is the only report of a change. A late or imported callback can take that role from it. */
export const isPlainCheck = (entry: Entry): boolean => {
  if (entry.life === null || entry.source !== 'reconciliation') {
    return false
  }
  if (entry.type === 'RoomObserved') {
    return true
  }
  return entry.type === 'RoomDestroyed' ? entry.afterDestroy : entry.changes.length === 0 && !entry.erasedFields
}
