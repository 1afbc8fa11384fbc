/** Builds a room's change history from the entries of the `room-history` projection. */
import { getFactAttribution, isUnprovenOk } from '../attribution/certainty.js'
import { isSameValue } from '../events/compare-values.js'
import type { RecordedFact } from '../events/events.js'
import { matchesKnownAtFilter, type PointInTimeFilter } from '../state/as-of.js'
import {
  buildRoomTimeline,
  getReportedInfo,
  getReportedOwners,
  withPlausibleTime,
  type FactSummary,
  type LifecycleState,
  type RoomProjectionEntry,
  type RoomTimelineEntry,
} from '../time/timeline.js'

export type HistoryValue = string | number | boolean | null | readonly (string | number)[]
export type FieldValue = readonly [field: string, value: HistoryValue]

/** An entry of the `room-history` projection. It contains only the values from one event and does not depend on other events. */
export interface HistoryProjectionEntry extends RoomProjectionEntry {
  /**
   * The reported values. A field is `owner`, an attribute such as `roomName`, `metadata.{key}` (`null` if the key was deleted), or
   * `admin.{account}` (whether the account is an administrator).
   */
  readonly values: readonly FieldValue[]
  /** The number of values that were left out of `values` because the event reported too many. */
  readonly omitted?: number
}

/**
 * A change that an event made to one field. Administrators count as a single field, whose value is the list of accounts.
 * @schemaName Change
 */
export interface FieldChange {
  readonly field: string
  /** The value that the field had just before the event occurred. It is `null` if that value is unknown or the change was not applied. */
  readonly before: HistoryValue
  /** Present if an erasure removed the previous value, which may have been the same as `after`. */
  readonly beforeErased?: true
  readonly after: HistoryValue
  /**
   * Whether the change took effect. It is false if the room had already been destroyed, or if a newer value of the field had already been
   * recorded for the same broadcast.
   */
  readonly applied: boolean
}

/** An entry in a room's history. Its fields, such as the previous values, are computed using all of the room's known events. */
export interface HistoryEntry extends Omit<HistoryProjectionEntry, 'from' | 'to' | 'exists' | 'values' | 'window' | 'roomCreatedAt'> {
  /**
   * The number of the room's life (creation to destruction) that the event belongs to. It is 0 for a reconciliation check of a room that
   * never existed.
   */
  readonly life: number
  readonly changes: readonly FieldChange[]
  /** The fields whose values an erasure removed from the event. They are not in `changes`, because it is unknown whether they changed. */
  readonly erasedFields?: readonly string[]
  /** Whether the event was recorded after a newer event of the same broadcast. */
  readonly late: boolean
  /** Whether the room had already been destroyed, in which case the event had no effect. */
  readonly afterDestroy: boolean
  /** Present if only the vendor's OK showed these values, and the command was probably not applied. No later `before` has them. */
  readonly possible?: true
}

/**
 * The lowest stream revisions in a group of facts from one broadcast, used to detect late arrivals. For example, if a fact from 10:05 has
 * revision 7, then a fact from 10:00 with revision 8 arrived late.
 */
export interface LowestRevisions {
  readonly ofAnyFact: number
  /** For each field, the lowest revision among the facts that set the field. */
  readonly byField: ReadonlyMap<string, number>
}

/** The information from neighboring timeline segments that is needed to build the history of one segment. */
export interface HistoryContext {
  /** The room's broadcast number and open status at the start of the segment. */
  readonly lifecycle: LifecycleState
  /** The value of each field before the segment. */
  readonly values: ReadonlyMap<string, HistoryValue>
  /** The lowest revisions of the later facts in the same broadcast. They show which facts in this segment arrived late. */
  readonly laterFacts: LowestRevisions
}

/** The `room-history` projection emits at most this many values for one fact. */
const maxValuesPerEntry = 128

/** Returns the values that the `room-history` projection emits for a fact. */
export const getReportedValues = (fact: RecordedFact): readonly FieldValue[] => {
  const { to: owner } = getReportedOwners(fact)
  const ownerValues: readonly FieldValue[] = owner === undefined ? [] : [['owner', owner]]
  const values = [...ownerValues, ...(Object.entries(getReportedInfo(fact)) as FieldValue[]), ...getMetadataAndAdminValues(fact)]
  // Replace unpaired UTF-16 surrogates, because the projection cannot emit them.
  return values
    .slice(0, maxValuesPerEntry)
    .map(([field, value]) => [field.toWellFormed(), typeof value === 'string' ? value.toWellFormed() : value])
}

const getMetadataAndAdminValues = ({ type, data }: RecordedFact): readonly FieldValue[] => {
  switch (type) {
    case 'RoomMetadataSet':
      return Object.entries(data.entries).map(([key, value]) => [`metadata.${key}`, value])
    case 'RoomMetadataDeleted':
      return data.keys.map((key) => [`metadata.${key}`, null])
    case 'RoomAdminsChanged':
      return data.admins.map((account) => [`admin.${account}`, data.change === 'add'])
    case 'RoomCreated':
    case 'RoomUpdated':
    case 'OwnerChanged':
    case 'RoomDestroyed':
    case 'RoomObserved':
      return []
  }
}

/**
 * Builds a room's history, in recording order. The input may be in any order and may cover any number of broadcasts. The running time is
 * proportional to the number of reported values.
 * @param asOf `knownAt` limits the events that are considered, and `at` then limits the entries that are returned.
 * @param context Describes the facts before and after the input, if the input is only one segment of the room's timeline.
 */
export const readHistory = (
  facts: Iterable<HistoryProjectionEntry>,
  asOf: PointInTimeFilter = {},
  context?: HistoryContext,
): readonly HistoryEntry[] => {
  const known = [...facts].filter(({ recordedAt }) => matchesKnownAtFilter(recordedAt, asOf)).map(withPlausibleTime)
  const placed = buildRoomTimeline(known, summarizeHistoryFact, context?.lifecycle)
  const lateness = computeLateness(placed, context?.laterFacts)
  const valuesByLife = new Map<number, Map<string, HistoryValue>>(context && [[context.lifecycle.life, new Map(context.values)]])
  return placed
    .map(({ fact, at, life, afterDestroy }, index) => {
      const { from: _from, to: _to, exists: _exists, window: _window, roomCreatedAt: _roomCreatedAt, values, omitted, ...entry } = fact
      const { isLate, outdatedFields } = lateness[index]!
      // A late change is not applied if a newer value of the same field was recorded before it.
      const isApplied = (field: string): boolean => !afterDestroy && !outdatedFields.has(field)
      const currentValues = valuesByLife.get(life) ?? new Map<string, HistoryValue>()
      // Only a deletion of metadata reports null. Any other null is the work of an erasure.
      const isErased = ([, value]: FieldValue): boolean => value === null && fact.type !== 'RoomMetadataDeleted'
      const erasedFields = values.filter(isErased).map(([field]) => field)
      const changes = buildChanges(
        values.filter((value) => !isErased(value)),
        currentValues,
        isApplied,
      )
      const isPossible = isOnlyPossible(fact, values, currentValues)
      if (!afterDestroy && !isPossible) {
        for (const [field, value] of values) {
          currentValues.set(field, value)
        }
      }
      valuesByLife.set(life, currentValues)
      return Object.assign(
        entry,
        { occurredAt: at, life, changes, omitted, late: isLate, afterDestroy },
        erasedFields.length > 0 ? { erasedFields } : undefined,
        isPossible ? { possible: true as const } : undefined,
        fact.attribution && { attribution: getFactAttribution(fact, listClaimedFields(fact, changes)) },
      )
    })
    .filter(({ occurredAt }) => asOf.at === undefined || occurredAt <= asOf.at)
    .toSorted((a, b) => a.revision - b.revision)
}

/** True for an OK finding that contradicts a known value without claiming a change. */
export const isOnlyPossible = (fact: FactSummary, values: readonly FieldValue[], known: ReadonlyMap<string, HistoryValue>): boolean =>
  isUnprovenOk(fact) && values.some(([field, value]) => !isSameValue(known.get(field) ?? value, value))

/** Returns the fields that a fact says were changed. A `RoomObserved` also repeats values, and adds those that were unknown. */
const listClaimedFields = ({ type, values }: HistoryProjectionEntry, changes: readonly FieldChange[]): readonly string[] => {
  if (type === 'RoomObserved') {
    return changes.filter(({ before }) => before !== null).map(({ field }) => field)
  }
  return type === 'RoomDestroyed' ? ['status'] : values.map(([field]) => field)
}

const summarizeHistoryFact = (fact: HistoryProjectionEntry): FactSummary => {
  const owner = fact.values.find(([field]) => field === 'owner')?.[1]
  return typeof owner === 'string' ? { ...fact, to: owner } : fact
}

interface Lateness {
  /** Whether a newer event of the same broadcast was recorded first. */
  readonly isLate: boolean
  /** The fields for which a newer value was recorded first. */
  readonly outdatedFields: ReadonlySet<string>
}

/** Determines which events arrived out of order by scanning from the newest event to the oldest. */
const computeLateness = (
  placed: readonly RoomTimelineEntry<HistoryProjectionEntry>[],
  laterFacts?: LowestRevisions,
): readonly Lateness[] => {
  const lastLife = placed.at(-1)?.life
  const lowestRevisionByKey = new Map([[`${lastLife}`, laterFacts?.ofAnyFact ?? Infinity]])
  for (const [field, revision] of laterFacts?.byField ?? []) {
    lowestRevisionByKey.set(`${lastLife} ${field}`, revision)
  }
  const trackAndCheckLate = (key: string, revision: number): boolean => {
    const lowest = lowestRevisionByKey.get(key) ?? Infinity
    lowestRevisionByKey.set(key, Math.min(lowest, revision))
    return lowest < revision
  }
  return placed
    .toReversed()
    .map(({ fact: { revision, values }, life, afterDestroy }) => {
      const fields = afterDestroy ? [] : values.map(([field]) => field)
      const outdatedFields = new Set(fields.filter((field) => trackAndCheckLate(`${life} ${field}`, revision)))
      return { isLate: trackAndCheckLate(`${life}`, revision), outdatedFields }
    })
    .toReversed()
}

const isAdminField = ([field]: FieldValue): boolean => field.startsWith('admin.')

const listAdmins = (values: Iterable<FieldValue>): readonly string[] =>
  [...new Map(values)]
    .flatMap(([field, value]) => (isAdminField([field, value]) && value === true ? [field.slice('admin.'.length)] : []))
    .toSorted()

const buildChanges = (
  values: readonly FieldValue[],
  previousValues: ReadonlyMap<string, HistoryValue>,
  isApplied: (field: string) => boolean,
): readonly FieldChange[] => {
  const admins = values.filter(isAdminField)
  const appliedAdmins = admins.filter(([field]) => isApplied(field))
  const others = values.filter((value) => !isAdminField(value))
  // A null metadata value may also be a deleted key.
  const wasErased = (field: string): boolean => previousValues.get(field) === null && !field.startsWith('metadata.')
  const applied = [
    ...others.filter(([field]) => isApplied(field)).map(([field, after]) => ({ field, before: previousValues.get(field) ?? null, after })),
    // An event's administrator changes are merged into one change. It counts as applied if at least one of them was applied.
    ...(appliedAdmins.length > 0
      ? [{ field: 'admins', before: listAdmins(previousValues), after: listAdmins([...previousValues, ...appliedAdmins]) }]
      : []),
  ]
  const notApplied: readonly FieldValue[] = [
    ...others.filter(([field]) => !isApplied(field)),
    ...(admins.length > 0 && appliedAdmins.length === 0 ? [['admins', listAdmins(admins)] as const] : []),
  ]
  return [
    ...applied
      .filter(({ before, after }) => JSON.stringify(before) !== JSON.stringify(after))
      .map((change) => ({ ...change, ...(wasErased(change.field) && { beforeErased: true as const }), applied: true })),
    ...notApplied.map(([field, after]) => ({ field, before: null, after, applied: false })),
  ]
}
