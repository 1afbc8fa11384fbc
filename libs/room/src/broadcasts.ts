/** One row for each life of a room: its length, its owners, and the vendor's totals. */
import { groupIntoLives, getOwnerSpans, type LifeSpan, type ValueSpan } from './as-of.js'
import type { RecordedFact, Statistics } from './events.js'
import { foldLife, getLifeStatistics } from './room.js'
import { maxTimestamp, summarizeFact, placeFacts, type PlacedFact } from './timeline.js'
import type { OwnerTime, RoomSnapshot, RoomState, TimeBounds } from './room-state.js'

export interface Broadcast {
  readonly roomId: string
  readonly life: number
  /** The last name that was heard of. */
  readonly roomName: string | null
  readonly status: 'live' | 'ended'
  readonly startedAt: string | null
  readonly startedWithin?: TimeBounds
  readonly endedAt: string | null
  readonly endedWithin?: TimeBounds
  /** `null` while it is live, and where the start or the end is only known within bounds. @fraction */
  readonly seconds: number | null
  /** The time during which the room is known to have been open. A live broadcast counts up to now. Summaries add up this time. @fraction */
  readonly secondsAtLeast: number
  /** As the vendor sent it; `Superseded`: the destroy was lost, and the room id was used again; `null`: nobody said. */
  readonly cause: string | null
  readonly owners: readonly OwnerTime[]
  readonly statistics: Statistics | null
  readonly statisticsSource: 'callback' | 'command' | null
  /** Its start, its end or one of its owners is only known within bounds. */
  readonly uncertain: boolean
  /** When something was last recorded that this row may depend on. */
  readonly recordedAt: string
}

/** A broadcast without `secondsAtLeast`, which depends on the current time while the broadcast is live. */
export type StoredBroadcast = Omit<Broadcast, 'secondsAtLeast'>

/** One for each life of the room. Takes time in proportion to its facts. */
export const buildBroadcasts = (
  roomId: string,
  { facts: sorted, operations, snapshot: past }: Pick<RoomState, 'facts' | 'operations' | 'snapshot'>,
): readonly StoredBroadcast[] => {
  const placed = placeFacts(sorted, summarizeFact, past?.from)
  const byLife = Map.groupBy(placed, ({ life }) => life)
  const mayMatter = changesAmong(placed)
  // An earlier fact that comes late may move the lives after it: so each row is as new as all facts up to its end.
  let recordedAt = past ? toldUntil(past, sorted) : ''
  // Of the life before the one that lasted when the past ended, only its end is held: its row stays as it is.
  const spans = groupIntoLives(placed).filter(({ life }) => life >= (past?.life?.life ?? 0))
  return spans.map((span, index) => {
    const own = byLife.get(span.life)!
    const next = spans[index + 1]?.placed[0]
    for (const { fact } of [...own, ...(next ? [next] : [])]) {
      if (mayMatter.has(fact) && fact.metadata.recordedAt > recordedAt) {
        recordedAt = fact.metadata.recordedAt
      }
    }
    const begun = past?.life?.life === span.life ? past : undefined
    const life = foldLife(own, begun)!
    const { info, destroyCause } = life
    const start = startOf(span)
    const end = endOf(span)
    const owners = ownerTimes(span, begun)
    return {
      roomId,
      life: span.life,
      roomName: info.roomName ?? null,
      status: span.end ? 'ended' : 'live',
      ...start,
      ...end,
      seconds: secondsBetween(start.startedAt, end.endedAt),
      cause: span.end && life.status === 'active' ? 'Superseded' : destroyCause,
      owners,
      ...getLifeStatistics(life, operations),
      uncertain:
        'startedWithin' in start || 'endedWithin' in end || owners.some(({ account, since }) => account === null || since === null),
      recordedAt,
    }
  })
}

const telling = new Set<RecordedFact['type']>(['RoomCreated', 'RoomUpdated', 'OwnerChanged', 'RoomObserved', 'RoomDestroyed'])

/** True if a fact that comes in its order can change a row. A late one always can: it may have been the last of a life. */
export const affectsBroadcasts = ({ type }: RecordedFact): boolean => telling.has(type)

const changesAmong = (placed: readonly PlacedFact<RecordedFact>[]): ReadonlySet<RecordedFact> => {
  const changes = new Set<RecordedFact>()
  let firstRecorded = Infinity
  for (const { fact, beginsLife: begins } of placed.toReversed()) {
    if (begins || affectsBroadcasts(fact) || firstRecorded < fact.revision) {
      changes.add(fact)
    }
    firstRecorded = Math.min(firstRecorded, fact.revision)
  }
  return changes
}

type Start = Pick<Broadcast, 'startedAt' | 'startedWithin'>
type End = Pick<Broadcast, 'endedAt' | 'endedWithin'>

const startOf = ({ placed, earliestStart: floor }: LifeSpan<RecordedFact>): Start => {
  const { summary: moment, at } = placed[0]!
  return moment.type === 'RoomCreated' ? { startedAt: at } : { startedAt: null, startedWithin: { after: floor, by: at } }
}

const endOf = ({ end }: LifeSpan<RecordedFact>): End =>
  end && 'untilWithin' in end ? { endedAt: null, endedWithin: end.untilWithin } : { endedAt: end?.until ?? null }

/** The same for those before: a fact that says nothing of broadcasts counts once a newer one had been recorded before it. */
const toldUntil = ({ until, last, toldAt }: RoomSnapshot, sorted: readonly RecordedFact[]): string =>
  sorted.some(({ revision, metadata }) => revision < last.factRevision && metadata.occurredAt > until)
    ? maxTimestamp(toldAt, last.heardAt)
    : toldAt

/** When something was last recorded that the rows of these facts show. */
export const getBroadcastsRecordedAt = (placed: readonly PlacedFact<RecordedFact>[], before = ''): string =>
  // A look at a room that never existed is on none.
  [...changesAmong(placed.filter(({ life }) => life > 0))].reduce(
    (newest, { metadata }) => maxTimestamp(newest, metadata.recordedAt),
    before,
  )

/** The owners of a life before its last one, whose time may still end. */
export const getFormerOwners = (span: LifeSpan<RecordedFact>, past: RoomSnapshot | undefined): readonly OwnerTime[] =>
  ownerTimes(span, past, false)

/**
 * Whole owners' times add up to the broadcast: what lies within the bounds of a change belongs to nobody known.
 * @param past of this very life
 * @param withLast whether the last owner counts too
 */
const ownerTimes = (span: LifeSpan<RecordedFact>, past: RoomSnapshot | undefined, withLast = true): readonly OwnerTime[] => {
  const spans = getOwnerSpans(span)
  const start = startOf(span).startedAt
  const end = endOf(span).endedAt
  // Earlier ones are in the past.
  const first = past
    ? Math.max(
        0,
        spans.findLastIndex(({ reportedBy: by }) => by.at <= past.until),
      )
    : 0
  const times = [...(past?.owners ?? [])]
  const add = (account: string | null, since: string | null, until: string | null, isEndLost = false): void => {
    if (since === null || until === null || since < until || isEndLost) {
      times.push({ account, since, until, seconds: secondsBetween(since, until) })
    }
  }
  let reached = first > 0 ? endKnownOf(spans[first - 1]!) : start
  for (const owner of spans.slice(first, withLast ? undefined : -1)) {
    const { value, since, sinceWithin, untilWithin } = owner
    const knownSince = since ?? sinceWithin!.by
    const isPredecessor = owner.link === 'inferred' && owner.reportedBy.summary.type === 'OwnerChanged'
    const isKnownFromFirstFact = reached === null && knownSince === span.placed[0]!.at && !isPredecessor
    if (!isKnownFromFirstFact) {
      add(null, reached, knownSince)
    }
    const from = isKnownFromFirstFact ? since : knownSince
    reached = endKnownOf(owner)
    // Of a room of which nothing more was heard, the owner is known, and no time is certain.
    add(value, from, reached, untilWithin !== undefined && owner === spans.at(-1))
  }
  if (spans.length === 0 && withLast) {
    add(null, start, end)
  }
  return times
}

const endKnownOf = ({ until, untilWithin }: ValueSpan<string, unknown>): string | null => until ?? untilWithin?.after ?? null

const secondsBetween = (since: string | null, until: string | null): number | null =>
  since === null || until === null ? null : (Date.parse(until) - Date.parse(since)) / 1000
