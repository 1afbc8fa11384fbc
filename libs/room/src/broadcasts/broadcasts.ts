/** Builds a room's broadcasts. Each runs from creation to destruction, and has a duration, owners, and the vendor's statistics. */
import { precedesRequest } from '../attribution/call-times.js'
import type { Operation } from '../attribution/operation.js'
import { findEndings, isDuringLife, type Ending } from './endings.js'
import type { RecordedFact, Statistics } from '../events/events.js'
import { selectFactTypes } from '../events/fact-types.js'
import { isOkFinding } from '../events/ok-finding.js'
import type { BroadcastOnAirSummary } from '../on-air/certain-time.js'
import type { OnAirPeriod } from '../on-air/periods.js'
import type { OnAirWarning } from '../on-air/warnings.js'
import { getInitialLifecycle } from '../state/emptied-lives.js'
import { buildRoomLifeState, findDestroyWithStatistics, selectStatistics } from '../state/fold.js'
import { groupByRoomLife, type RoomLifeSpan } from '../state/life-spans.js'
import type { Life, OwnerTime, RoomSnapshot, RoomState, TimeBounds } from '../state/room-state.js'
import { getOwnerPeriodsInLife, type FieldValuePeriod } from '../state/value-periods.js'
import { isCreateEventWithoutMilliseconds, isDestroyEventFromReconciliation, maxEarlyFindingMs } from '../time/estimated-times.js'
import { addMilliseconds, buildRoomTimeline, maxTimestamp, summarizeFact, type RoomTimelineEntry } from '../time/timeline.js'

interface BroadcastFields {
  readonly roomId: string
  readonly life: number
  /** The last known name of the room. */
  readonly roomName: string | null
  readonly status: 'live' | 'ended'
  readonly startedAt: string | null
  readonly startedWithin?: TimeBounds
  readonly endedAt: string | null
  readonly endedWithin?: TimeBounds
  /** How long the room was open, in seconds. It is `null` while the broadcast is live, or if its exact start or end is unknown. @fraction */
  readonly seconds: number | null
  /**
   * The vendor's reason for destroying the room, or `null` if none was reported. The vendor sends `DestroyByUser` for any account or program,
   * and `DestroyBySystem` for its auto-destroy rules. `Superseded` means that the destroy callback was lost and the room ID was reused.
   */
  readonly cause: string | null
  /** Who ended the broadcast. It is `null` while the broadcast is live. */
  readonly ending: Ending | null
  /** The last known categories of the room, or `null` if none were reported. */
  readonly category: readonly number[] | null
  readonly owners: readonly OwnerTime[]
  readonly statistics: Statistics | null
  readonly statisticsSource: 'callback' | 'command' | null
  /** True if the exact time of the start, the end, or an owner change is unknown, or if the broadcast may have had a break. */
  readonly uncertain: boolean
  /** When the most recent event that may affect this broadcast was recorded. */
  readonly recordedAt: string
}

/** A broadcast as the room index stores it. `toBroadcastView` adds the values that depend on the time of the request. */
export interface StoredBroadcast extends BroadcastFields {
  /** The periods in which accounts were on air. Omitted if no seat events were recorded for this broadcast. */
  readonly onAirPeriods?: readonly OnAirPeriod[]
  /** Omitted if there are none. */
  readonly onAirWarnings?: readonly OnAirWarning[]
}

export interface Broadcast extends BroadcastFields, BroadcastOnAirSummary {
  /**
   * The minimum time that the room is known to have been open, in seconds. A live broadcast is measured up to the current time. Broadcast
   * summaries add up this value.
   * @fraction
   */
  readonly secondsAtLeast: number
  /**
   * Reasons to doubt the time on air. `owner-never-seated`: seats were recorded, but none for an owner, as when a host streams through the
   * bot `live_obs_{owner}`. `report-missing`: the recorded events show that a seat or presence report was lost, or may have been.
   */
  readonly onAirWarnings: readonly OnAirWarning[]
  /** True if the vendor closed the room after an idle period of 10 minutes to 24 hours. That period is part of `seconds`. */
  readonly includesIdleTime: boolean
  /**
   * True if the broadcast may have been live during a coverage gap, other than a brief restart. It may then hide an owner change, or be two
   * broadcasts with a break between them. A new gap does not change `recordedAt`.
   */
  readonly overlapsGap: boolean
  /**
   * The part of `secondsAtLeast` that lies in the requested time range. Present only if the request specifies `from` or `to`.
   * @fraction
   */
  readonly secondsInRange?: number
  /**
   * True if the broadcast ended after `from` and no later than `to`, so its `statistics` count toward the requested time range. Present
   * only if the request specifies `from` or `to`.
   */
  readonly totalsInRange?: boolean
  /**
   * How long the requested owners are known to have owned the room within the requested time range. It adds up to `seconds` of their summary.
   * Present only if the request specifies `owner`.
   * @fraction
   */
  readonly ownerSeconds?: number
  /** True if the summary of the requested owners and time range counts this broadcast's `statistics`. Present only with `owner`. */
  readonly ownerHasTotals?: boolean
}

/** Builds one broadcast for each time the room was created. */
export const buildBroadcasts = (
  roomId: string,
  { facts, operations, snapshot, emptied }: Pick<RoomState, 'facts' | 'operations' | 'snapshot' | 'emptied'>,
): readonly StoredBroadcast[] => {
  const placed = buildRoomTimeline(facts, summarizeFact, getInitialLifecycle({ snapshot, emptied }))
  const factsByLife = Map.groupBy(placed, ({ life }) => life)
  const relevantFacts = findRelevantFacts(placed)
  // A late event may renumber all later broadcasts, so a broadcast's `recordedAt` also covers the events of all earlier broadcasts.
  let recordedAt = snapshot ? getSnapshotRecordedAt(snapshot, facts) : ''
  // Skip broadcasts that are older than the last broadcast in the snapshot. Compaction has removed the events needed to rebuild them.
  const spans = groupByRoomLife(placed).filter(({ life }) => life >= (snapshot?.life?.life ?? 0))
  const getLifeSnapshot = ({ life }: RoomLifeSpan<RecordedFact>): RoomSnapshot | undefined =>
    snapshot?.life?.life === life ? snapshot : undefined
  const lives = spans.map((span) => buildRoomLifeState(factsByLife.get(span.life)!, getLifeSnapshot(span))!)
  const destroys = findDestroysWithStatistics(spans, lives, operations)
  const endings = findEndings(spans, factsByLife, operations)
  const destroyCommands = operations.filter(({ kind }) => kind === 'destroy-room')
  const destroysById = new Map(destroyCommands.map((command) => [command.operationId, command]))
  /**
   * Returns the later of `since` and the last event of each destroy command that concerns a broadcast. Any such event can make the command
   * the source of the broadcast's ending or statistics, or stop it from being that source.
   */
  const findLastCommandTime = (index: number, since: string): string => {
    const linked = factsByLife.get(spans[index]!.life)!.flatMap(({ summary }) => destroysById.get(summary.operationId ?? '') ?? [])
    // A callback with statistics leaves nothing for another command to decide.
    const unlinked = lives[index]!.statistics
      ? []
      : destroyCommands.filter((command) => (command.updatedAt ?? '') > since && isDuringLife(command, spans, index, operations))
    return [destroys[index], ...linked, ...unlinked].map((command) => command?.updatedAt ?? '').reduce(maxTimestamp, since)
  }
  return spans.map((span, index) => {
    const lifeFacts = factsByLife.get(span.life)!
    const laterFacts = [
      ...findBoundaryFacts(spans, index + 1),
      ...findFactsThatMoveDestroy(factsByLife, span.life),
      ...findCallbacksThatMoveOk(factsByLife, span.life),
    ]
    for (const { fact } of [...lifeFacts, ...laterFacts]) {
      if (relevantFacts.has(fact) && fact.metadata.recordedAt > recordedAt) {
        recordedAt = fact.metadata.recordedAt
      }
    }
    const life = lives[index]!
    const { info, destroyCause } = life
    const start = getStart(span)
    const end = getEnd(span)
    const owners = buildOwnerTimes(span, getLifeSnapshot(span))
    return {
      roomId,
      life: span.life,
      roomName: info.roomName ?? null,
      status: span.end ? 'ended' : 'live',
      ...start,
      ...end,
      seconds: secondsBetween(start.startedAt, end.endedAt),
      cause: span.end && life.status === 'active' ? 'Superseded' : destroyCause,
      ending: endings[index]?.ending ?? null,
      category: info.category ?? null,
      owners,
      ...selectStatistics(life, destroys[index]),
      uncertain:
        'startedWithin' in start ||
        'endedWithin' in end ||
        span.possibleBreaks.length > 0 ||
        owners.some(({ account, since }) => account === null || since === null),
      recordedAt: span.end ? findLastCommandTime(index, recordedAt) : recordedAt,
    }
  })
}

/**
 * Returns, for each life that lacks statistics of its own, the destroy command that supplies them. If the destroy's callback was lost and
 * the room ID was reused, no fact links the command to its life. It then belongs to the life that was open when it was requested.
 */
const findDestroysWithStatistics = (
  spans: readonly RoomLifeSpan<RecordedFact>[],
  lives: readonly Life[],
  operations: readonly Operation[],
): readonly (Operation | undefined)[] => {
  const destroys = operations.filter(({ status, vendor }) => vendor?.statistics && status !== 'rejected')
  const linkedDestroys = lives.map((life) => findDestroyWithStatistics(life, destroys))
  const wasOpenAtRequest = (index: number, destroy: Operation): boolean =>
    precedesRequest(spans[index]!.placed[0]!.fact, destroy, operations) && isDuringLife(destroy, spans, index, operations)
  return linkedDestroys.map((linked, index) => {
    if (linked || lives[index]!.statistics || index === lives.length - 1) {
      return linked
    }
    return destroys.find((destroy) => wasOpenAtRequest(index, destroy) && !linkedDestroys.includes(destroy))
  })
}

/**
 * Returns the events of later broadcasts that decide how a broadcast ended.
 * @param next The index of the following broadcast.
 */
const findBoundaryFacts = (spans: readonly RoomLifeSpan<RecordedFact>[], next: number): readonly RoomTimelineEntry<RecordedFact>[] => {
  const start = spans[next]?.placed[0]
  if (!start) {
    return []
  }
  if (start.provenBy) {
    // Until the proof of the next broadcast arrived, the events before it belonged to this one.
    const { placed } = spans[next]!
    return placed.slice(0, placed.findIndex(({ fact }) => fact.id === start.provenBy) + 1)
  }
  const starts = [start]
  if (isCreateEventWithoutMilliseconds(start.summary)) {
    // A destroy event in the same second is placed before this create, unless another create lies between them. See `buildRoomTimeline`.
    const endOfSecond = start.summary.occurredAt.replace('.000Z', '.999Z')
    for (let index = next + 1; index < spans.length && spans[index]!.placed[0]!.at <= endOfSecond; index += 1) {
      starts.push(spans[index]!.placed[0]!)
    }
  }
  return starts
}

/**
 * Returns the events that decide which broadcast a reconciliation check has ended. For example, a room is re-created at 10:00:05, and a
 * check finds it gone at 10:00:05.800. That ends the earlier broadcast, but a destroy callback dated 10:00:07 moves it to the new one.
 */
const findFactsThatMoveDestroy = (
  factsByLife: ReadonlyMap<number, readonly RoomTimelineEntry<RecordedFact>[]>,
  life: number,
): readonly RoomTimelineEntry<RecordedFact>[] => {
  const create = factsByLife.get(life + 1)?.[0]?.summary
  if (!create || !isCreateEventWithoutMilliseconds(create)) {
    return []
  }
  const endOfSecond = addMilliseconds(create.occurredAt, 999)
  const limit = addMilliseconds(endOfSecond, maxEarlyFindingMs)
  const nearby: RoomTimelineEntry<RecordedFact>[] = []
  for (let next = life; factsByLife.has(next) && factsByLife.get(next)![0]!.at <= limit; next += 1) {
    nearby.push(
      ...factsByLife.get(next)!.filter(({ summary, at }) => (next > life ? at <= limit : summary.occurredAt >= create.occurredAt)),
    )
  }
  return nearby.some(({ summary }) => isDestroyEventFromReconciliation(summary) && summary.occurredAt <= endOfSecond) ? nearby : []
}

/** Returns the callbacks of later broadcasts whose OK findings would be in this broadcast without them. */
const findCallbacksThatMoveOk = (
  factsByLife: ReadonlyMap<number, readonly RoomTimelineEntry<RecordedFact>[]>,
  life: number,
): readonly RoomTimelineEntry<RecordedFact>[] => {
  const nextStart = factsByLife.get(life + 1)?.[0]?.at
  if (nextStart === undefined) {
    return []
  }
  const limit = addMilliseconds(nextStart, maxEarlyFindingMs)
  const nearby: RoomTimelineEntry<RecordedFact>[] = []
  for (let next = life + 1; factsByLife.has(next) && factsByLife.get(next)![0]!.at <= limit; next += 1) {
    nearby.push(...factsByLife.get(next)!.filter(({ at }) => at <= limit))
  }
  const movedFindings = nearby.filter(({ summary }) => isOkFinding(summary) && summary.occurredAt <= nextStart)
  const operationIds = new Set(movedFindings.flatMap(({ summary }) => summary.operationId ?? []))
  return nearby.filter(({ summary: { operationId } }) => operationId !== undefined && operationIds.has(operationId))
}

const broadcastFactTypes = selectFactTypes('ownership', 'info')

/**
 * True if this type of event can change a broadcast even when it arrives in order. Other types matter only when they arrive late, because a
 * late event may turn out to be the last event of an earlier broadcast.
 */
export const affectsBroadcasts = ({ type }: RecordedFact): boolean => broadcastFactTypes.has(type)

/**
 * Returns the events that may have changed a broadcast. An event qualifies if it starts a broadcast, if it arrived late, or if
 * `affectsBroadcasts` returns true for it.
 */
const findRelevantFacts = (placed: readonly RoomTimelineEntry<RecordedFact>[]): ReadonlySet<RecordedFact> => {
  const relevant = new Set<RecordedFact>()
  let lowestLaterRevision = Infinity
  for (const { fact, beginsLife } of placed.toReversed()) {
    if (beginsLife || affectsBroadcasts(fact) || lowestLaterRevision < fact.revision) {
      relevant.add(fact)
    }
    lowestLaterRevision = Math.min(lowestLaterRevision, fact.revision)
  }
  return relevant
}

type BroadcastStart = Pick<Broadcast, 'startedAt' | 'startedWithin'>
type BroadcastEnd = Pick<Broadcast, 'endedAt' | 'endedWithin'>

const getStart = ({ placed, earliestStart }: RoomLifeSpan<RecordedFact>): BroadcastStart => {
  const { summary, at } = placed[0]!
  return summary.type === 'RoomCreated' ? { startedAt: at } : { startedAt: null, startedWithin: { after: earliestStart, by: at } }
}

const getEnd = ({ end }: RoomLifeSpan<RecordedFact>): BroadcastEnd =>
  end && 'untilWithin' in end ? { endedAt: null, endedWithin: end.untilWithin } : { endedAt: end?.until ?? null }

/**
 * Returns the recording time of the last event in the snapshot that changed a broadcast. If the snapshot's last recorded event arrived
 * late, it counts as such a change regardless of its type.
 */
const getSnapshotRecordedAt = ({ until, last, toldAt }: RoomSnapshot, facts: readonly RecordedFact[]): string =>
  facts.some(({ revision, metadata }) => revision < last.factRevision && metadata.occurredAt > until)
    ? maxTimestamp(toldAt, last.heardAt)
    : toldAt

/** Returns the recording time of the last event that affects a broadcast. If `previous` is later, returns `previous` instead. */
export const getLastBroadcastChangeTime = (placed: readonly RoomTimelineEntry<RecordedFact>[], previous = ''): string => {
  // A reconciliation check of a room that never existed does not belong to any broadcast.
  const relevantFacts = findRelevantFacts(placed.filter(({ life }) => life > 0))
  return [...relevantFacts].reduce((latest, { metadata }) => maxTimestamp(latest, metadata.recordedAt), previous)
}

/** Returns the ownership periods of a broadcast, except for the last owner's period, which may still change. */
export const getFormerOwners = (span: RoomLifeSpan<RecordedFact>, snapshot: RoomSnapshot | undefined): readonly OwnerTime[] =>
  buildOwnerTimes(span, snapshot, false)

/**
 * Divides a broadcast into ownership periods that add up to its duration. For example, if Ben replaced Anna at an unknown time between
 * 10:00 and 10:05, those five minutes become a period with an unknown owner.
 * @param snapshot The room's snapshot. Pass it only if it was taken during this broadcast.
 */
const buildOwnerTimes = (
  span: RoomLifeSpan<RecordedFact>,
  snapshot: RoomSnapshot | undefined,
  includeLastOwner = true,
): readonly OwnerTime[] => {
  const owners = getOwnerPeriodsInLife(span)
  const start = getStart(span).startedAt
  const end = getEnd(span).endedAt
  // The snapshot already contains the periods of all earlier owners, so continue from its last owner.
  const lastSnapshotOwnerIndex = snapshot ? owners.findLastIndex(({ reportedBy }) => reportedBy.at <= snapshot.until) : 0
  const firstIndex = Math.max(0, lastSnapshotOwnerIndex)
  const times = [...(snapshot?.owners ?? [])]
  const addPeriod = (account: string | null, since: string | null, until: string | null, keepIfEmpty = false): void => {
    if (since === null || until === null || since < until || keepIfEmpty) {
      times.push({ account, since, until, seconds: secondsBetween(since, until) })
    }
  }
  let coveredUntil = firstIndex > 0 ? getLastKnownTime(owners[firstIndex - 1]!) : start
  for (const owner of owners.slice(firstIndex, includeLastOwner ? undefined : -1)) {
    const { value, since, sinceWithin, untilWithin } = owner
    const knownSince = since ?? sinceWithin!.by
    const isPredecessor = owner.link === 'inferred' && owner.reportedBy.summary.type === 'OwnerChanged'
    const isKnownFromFirstFact = coveredUntil === null && knownSince === span.placed[0]!.at && !isPredecessor
    if (!isKnownFromFirstFact) {
      // An OK that was moved after a create has the time of that create. The empty period shows that the time of the change is unknown.
      addPeriod(null, coveredUntil, knownSince, isOkFinding(owner.reportedBy.summary))
    }
    const from = isKnownFromFirstFact ? since : knownSince
    coveredUntil = getLastKnownTime(owner)
    // If the room was destroyed at an unknown time, list its last owner even if the confirmed duration of that ownership is zero.
    addPeriod(value, from, coveredUntil, untilWithin !== undefined && owner === owners.at(-1))
  }
  if (owners.length === 0 && includeLastOwner) {
    addPeriod(null, start, end)
  }
  return times
}

const getLastKnownTime = ({ until, untilWithin }: FieldValuePeriod<string, unknown>): string | null => until ?? untilWithin?.after ?? null

const secondsBetween = (since: string | null, until: string | null): number | null =>
  since === null || until === null ? null : (Date.parse(until) - Date.parse(since)) / 1000
