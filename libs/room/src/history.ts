import { wasRecordedAsOf, type AsOf } from './as-of.js'
import { withPlausibleTime, placeFacts, type EmittedEntry, type FactSummary, type PlacedFact, type LifecycleState } from './timeline.js'

export type HistoryValue = string | number | boolean | null | readonly (string | number)[]
export type FieldValue = readonly [field: string, value: HistoryValue]

/** One fact as the projection `room-history` emits it: what it said, and nothing that depends on other facts. */
export interface HistoryFact extends EmittedEntry {
  /** The values it reported, by field: `owner`, `roomName` …, `metadata.{key}` (`null`: deleted), `admin.{account}` (whether it is one). */
  readonly values: readonly FieldValue[]
  /** So many values more than are shown. */
  readonly omitted?: number
}

/**
 * A change of one field by a fact. Admins are one field, with the list of them before and after.
 * @schemaName Change
 */
export interface FieldChange {
  readonly field: string
  /** The value directly before it in the order of the facts; `null` where none is known, or where the change was not applied. */
  readonly before: HistoryValue
  readonly after: HistoryValue
  /** No newer value of the field in this life had been recorded before it. */
  readonly applied: boolean
}

/** One fact in the history of a room, among the others as they are known. */
export interface HistoryEntry extends Omit<HistoryFact, 'from' | 'to' | 'exists' | 'values'> {
  /** 0: a look at a room that never existed. */
  readonly life: number
  readonly changes: readonly FieldChange[]
  /** Recorded after a newer fact of its life. */
  readonly late: boolean
  /** Its life was over: it changed nothing. */
  readonly afterDestroy: boolean
}

/**
 * Reads a room's history off the emitted entries: in the order of recording, each as it stands among all facts that are known.
 * Right for any number of lives and any order. Takes time in proportion to the values reported.
 * @param standpoint with `knownAt`: what was known then; with `at`: of that, what had happened then
 * @param from where the room stood before the facts, at a cut
 */
export const readHistory = (facts: Iterable<HistoryFact>, standpoint: AsOf = {}, from?: LifecycleState): readonly HistoryEntry[] => {
  const known = [...facts].filter(({ recordedAt }) => wasRecordedAsOf(recordedAt, standpoint)).map(withPlausibleTime)
  const placed = placeFacts(known, withOwner, from)
  const late = lateAmong(placed)
  const lives = new Map<number, Map<string, HistoryValue>>()
  return placed
    .map(({ fact, at, life, afterDestroy }, index) => {
      const { from: _from, to: _to, exists: _exists, values, omitted, ...entry } = fact
      const { isLate, outdated } = late[index]!
      // The line that decides whether a late change is applied: not where a newer value of the field was recorded before it.
      const isApplied = (field: string): boolean => !afterDestroy && !outdated.has(field)
      const before = lives.get(life) ?? new Map<string, HistoryValue>()
      const changes = changesBy(values, before, isApplied)
      if (!afterDestroy) {
        for (const [field, value] of values) {
          before.set(field, value)
        }
      }
      lives.set(life, before)
      return { ...entry, occurredAt: at, life, changes, omitted, late: isLate, afterDestroy }
    })
    .filter(({ occurredAt }) => standpoint.at === undefined || occurredAt <= standpoint.at)
    .toSorted((a, b) => a.revision - b.revision)
}

const withOwner = (fact: HistoryFact): FactSummary => {
  const owner = fact.values.find(([field]) => field === 'owner')?.[1]
  return typeof owner === 'string' ? { ...fact, to: owner } : fact
}

/** Of each fact, whether a newer one of its life had been recorded before it, and of which of its fields a newer value had been. */
const lateAmong = (placed: readonly PlacedFact<HistoryFact>[]): readonly { isLate: boolean; outdated: ReadonlySet<string> }[] => {
  const firstRecorded = new Map<string, number>()
  const isBehind = (what: string, revision: number): boolean => {
    const first = firstRecorded.get(what) ?? Infinity
    firstRecorded.set(what, Math.min(first, revision))
    return first < revision
  }
  return placed
    .toReversed()
    .map(({ fact: { revision, values }, life, afterDestroy }) => {
      const fields = afterDestroy ? [] : values.map(([field]) => field)
      const outdated = new Set(fields.filter((field) => isBehind(`${life} ${field}`, revision)))
      return { isLate: isBehind(`${life}`, revision), outdated }
    })
    .toReversed()
}

const isAdmin = ([field]: FieldValue): boolean => field.startsWith('admin.')

const adminsIn = (values: Iterable<FieldValue>): readonly string[] =>
  [...new Map(values)]
    .flatMap(([field, value]) => (isAdmin([field, value]) && value === true ? [field.slice('admin.'.length)] : []))
    .toSorted()

/** @param known the values before it */
const changesBy = (
  values: readonly FieldValue[],
  known: ReadonlyMap<string, HistoryValue>,
  isApplied: (field: string) => boolean,
): readonly FieldChange[] => {
  const admins = values.filter(isAdmin)
  const appliedAdmins = admins.filter(([field]) => isApplied(field))
  const others = values.filter((value) => !isAdmin(value))
  const applied = [
    ...others.filter(([field]) => isApplied(field)).map(([field, after]) => ({ field, before: known.get(field) ?? null, after })),
    // If some of the named admins were applied, the one change of admins shows it.
    ...(appliedAdmins.length > 0 ? [{ field: 'admins', before: adminsIn(known), after: adminsIn([...known, ...appliedAdmins]) }] : []),
  ]
  const notApplied: readonly FieldValue[] = [
    ...others.filter(([field]) => !isApplied(field)),
    ...(admins.length > 0 && appliedAdmins.length === 0 ? [['admins', adminsIn(admins)] as const] : []),
  ]
  return [
    ...applied
      .filter(({ before, after }) => JSON.stringify(before) !== JSON.stringify(after))
      .map((change) => ({ ...change, applied: true })),
    ...notApplied.map(([field, after]) => ({ field, before: null, after, applied: false })),
  ]
}
