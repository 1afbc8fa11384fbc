/** Divides a broadcast's duration among its owners. */
import type { RecordedFact } from '../events/events.js'
import type { RoomLifeSpan } from '../state/life-spans.js'
import { getOwnerPeriodsInLife, type FieldValuePeriod } from '../state/value-periods.js'

/** A period of a broadcast with a single owner. `account` is `null` if the owner is unknown. */
export interface OwnerTime {
  readonly account: string | null
  /** When the period began, or `null` if it began before the room's first recorded event. */
  readonly since: string | null
  /** When the period ended. It is `null` if the period is ongoing, or if it lasted until the room was destroyed at an unknown time. */
  readonly until: string | null
  /** The duration in seconds, or `null` if `since` or `until` is `null`. @fraction */
  readonly seconds: number | null
}

export interface OwnerRange {
  /** Begins with the last owner who was reported by this time. Default: the first owner. */
  readonly fromOwnerAt?: string | undefined
  /** Leaves out the last owner's period, which may still change. */
  readonly omitsLastOwner?: boolean
}

/**
 * Divides a broadcast into ownership periods that add up to its duration. For example, if Ben replaced Anna at an unknown time between
 * 10:00 and 10:05, those five minutes become a period with an unknown owner.
 */
export const buildOwnerTimes = (
  span: RoomLifeSpan<RecordedFact>,
  { fromOwnerAt = '', omitsLastOwner = false }: OwnerRange = {},
): readonly OwnerTime[] => {
  const owners = getOwnerPeriodsInLife(span)
  const first = span.placed[0]!
  const start = first.summary.type === 'RoomCreated' ? first.at : null
  const end = span.end && 'until' in span.end ? span.end.until : null
  const lastOwnerByThen = owners.findLastIndex(({ reportedBy }) => reportedBy.at <= fromOwnerAt)
  const firstIndex = Math.max(0, lastOwnerByThen)
  const times: OwnerTime[] = []
  const addPeriod = (account: string | null, since: string | null, until: string | null, keepIfEmpty = false): void => {
    if (since === null || until === null || since < until || keepIfEmpty) {
      times.push({ account, since, until, seconds: secondsBetween(since, until) })
    }
  }
  let coveredUntil = firstIndex > 0 ? getLastKnownTime(owners[firstIndex - 1]!) : start
  for (const owner of owners.slice(firstIndex, omitsLastOwner ? -1 : undefined)) {
    const { value, since, sinceWithin, untilWithin } = owner
    const knownSince = since ?? sinceWithin!.by
    const isPredecessor = owner.link === 'inferred' && owner.reportedBy.summary.type === 'OwnerChanged'
    const isKnownFromFirstFact = coveredUntil === null && knownSince === first.at && !isPredecessor
    if (!isKnownFromFirstFact) {
      // A finding can have the time of the fact before it. The empty period shows that the time of the change is unknown.
      const isFoundChange = owner.reportedBy.summary.source === 'reconciliation' && (owner.link === 'gap' || knownSince === start)
      addPeriod(null, coveredUntil, knownSince, isFoundChange)
    }
    const from = isKnownFromFirstFact ? since : knownSince
    coveredUntil = getLastKnownTime(owner)
    // If the room was destroyed at an unknown time, list its last owner even if the confirmed duration of that ownership is zero.
    addPeriod(value, from, coveredUntil, untilWithin !== undefined && owner === owners.at(-1))
  }
  if (owners.length === 0 && !omitsLastOwner) {
    addPeriod(null, start, end)
  }
  return times
}

const getLastKnownTime = ({ until, untilWithin }: FieldValuePeriod<string, unknown>): string | null => until ?? untilWithin?.after ?? null

export const secondsBetween = (since: string | null, until: string | null): number | null =>
  since === null || until === null ? null : (Date.parse(until) - Date.parse(since)) / 1000
