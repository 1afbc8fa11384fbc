import { isSameValue } from '#room'
import type { Schemas } from '../api/client.js'

type Entry = Schemas['RoomHistoryItem']

export interface ShownChange extends Omit<Schemas['Change'], 'applied'> {
  /** Whether the newer report that was recorded first had another value or the same. Absent if the change needs no label. */
  readonly lateness?: 'superseded' | 'already-recorded' | 'unknown'
}

export interface LoadedHistory {
  readonly entries: readonly Entry[]
  readonly order: 'asc' | 'desc'
  readonly hasMore: boolean
  /** The point in time that hides the later entries. */
  readonly at: string | undefined
}

/**
 * Returns an entry's changes for display. The API marks a change as not applied if any newer report of its field was recorded first. After a
 * repair, that report is a check that found this very change, so only the neighboring entries show whether the value was superseded.
 */
export const listShownChanges = (entry: Entry, { entries, order, hasMore, at }: LoadedHistory): readonly ShownChange[] => {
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
  // Pages follow the order of recording, in which a late creation is not the start of its life.
  const isComplete = at === undefined && (!hasMore || timeline.some(({ type, late }) => type === 'RoomCreated' && !late))
  const hasCurrentValues = !hasMore || order === 'desc'
  const index = timeline.indexOf(entry)
  const newerEntries = timeline.slice(index + 1, timeline.findLastIndex(({ revision }) => revision < entry.revision) + 1)
  const nextCheck = newerEntries.find(({ source, revision }) => source === 'reconciliation' && revision < entry.revision)
  const entriesUntilCheck = newerEntries.filter(({ occurredAt }) => !nextCheck || occurredAt <= nextCheck.occurredAt)

  return entry.changes.flatMap((change): ShownChange[] => {
    const { field, after, applied } = change
    if (applied) {
      return [change]
    }
    // A change of admins that was not applied lists only its own accounts, so it cannot be compared.
    if (!isComplete || field === 'admins' || timeline.some(({ erasedFields, omitted }) => omitted || erasedFields?.includes(field))) {
      return [{ ...change, lateness: 'unknown' }]
    }
    // A value that lasted until a check was recorded by that check, whatever followed. Checks do not read metadata.
    const newerValues = listValues(field.startsWith('metadata.') ? newerEntries : entriesUntilCheck, field)
    const wasRecorded = newerValues.every((value) => isSameValue(value, after))
    if (!wasRecorded && !isSameValue(listValues(timeline, field).at(-1), after)) {
      return [{ ...change, lateness: hasCurrentValues ? 'superseded' : 'unknown' }]
    }
    const before = listValues(timeline.slice(0, index), field).at(-1) ?? null
    // An update also repeats the fields that it did not change.
    return isSameValue(before, after) ? [] : [{ ...change, before, ...(wasRecorded && { lateness: 'already-recorded' }) }]
  })
}

const listValues = (entries: readonly { readonly changes: readonly ShownChange[] }[], field: string): readonly ShownChange['after'][] =>
  entries.flatMap(({ changes }) => changes.filter((change) => change.field === field).map(({ after }) => after))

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
