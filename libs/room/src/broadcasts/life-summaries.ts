/** Collects what the facts and commands of a room say about each of its lives. `broadcasts.ts` presents the result. */
import { precedesRequest } from '../attribution/call-times.js'
import { isDuringLife } from '../attribution/commands-of-lives.js'
import type { Operation } from '../attribution/operation.js'
import type { RecordedFact } from '../events/events.js'
import { selectFactTypes } from '../events/fact-types.js'
import { buildRoomLifeState } from '../state/evolve-life.js'
import { findBoundaryHorizon, mayOwnPreviousEnd } from '../state/life-boundaries.js'
import { hasConflictingEvidence, type RoomLifeSpan } from '../state/life-spans.js'
import type { Life } from '../state/room-state.js'
import { findDestroyWithStatistics } from '../state/room-view.js'
import type { RoomTimelineEntry } from '../time/timeline.js'
import { maxTimestamp } from '../time/timestamps.js'
import { findEndings, type Ending } from './endings.js'
import { buildOwnerTimes, type OwnerTime } from './owner-times.js'
import { isTakenOver } from './takedowns.js'

export interface LifeSummary {
  readonly span: RoomLifeSpan<RecordedFact>
  readonly life: Life
  readonly owners: readonly OwnerTime[]
  /** Undefined while the life is open. */
  readonly ending: Ending | undefined
  /** True if the life has ended, and its last owner had taken it over. */
  readonly wasTakenOver: boolean
  /** The command that supplies the statistics, if the callback did not. */
  readonly destroy: Operation | undefined
  readonly hasConflictingEvidence: boolean
  /** When the most recent event that may affect this life was recorded. */
  readonly recordedAt: string
}

/** @param spans The lives to summarize, from `groupByRoomLife(placed)`. They are consecutive, and end with the last one. */
export const summarizeLives = (
  placed: readonly RoomTimelineEntry<RecordedFact>[],
  spans: readonly RoomLifeSpan<RecordedFact>[],
  operations: readonly Operation[],
): readonly LifeSummary[] => {
  const factsByLife = Map.groupBy(placed, ({ life }) => life)
  const startIndexes = new Map(placed.flatMap(({ life, beginsLife }, index) => (beginsLife ? [[life, index] as const] : [])))
  const relevantFacts = findRelevantFacts(placed)
  // A late event may renumber all later broadcasts, so a broadcast's `recordedAt` also covers the events of all earlier broadcasts.
  // That includes the checks before the first broadcast, because they take part in placing its facts.
  let recordedAt = placed
    .filter(({ life, fact }) => life === 0 && relevantFacts.has(fact))
    .reduce((latest, { fact }) => maxTimestamp(latest, fact.metadata.recordedAt), '')
  const lives = spans.map((span) => buildRoomLifeState(factsByLife.get(span.life)!)!)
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
    for (const { fact } of [...lifeFacts, ...findDecidingLaterFacts(placed, startIndexes.get(span.life + 1))]) {
      if (relevantFacts.has(fact) && fact.metadata.recordedAt > recordedAt) {
        recordedAt = fact.metadata.recordedAt
      }
    }
    const ending = endings[index]?.ending
    return {
      span,
      life: lives[index]!,
      owners: buildOwnerTimes(span),
      ending,
      wasTakenOver: ending !== undefined && isTakenOver(span, operations),
      destroy: destroys[index],
      hasConflictingEvidence: hasConflictingEvidence(span) || spans.slice(index + 1, index + 2).some(mayOwnPreviousEnd),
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

/** Returns the events of later broadcasts that decide how a broadcast ended, and which facts belong to it. */
const findDecidingLaterFacts = (
  timeline: readonly RoomTimelineEntry<RecordedFact>[],
  nextStartIndex: number | undefined,
): readonly RoomTimelineEntry<RecordedFact>[] => {
  if (nextStartIndex === undefined) {
    return []
  }
  const horizon = findBoundaryHorizon(timeline, nextStartIndex)
  if (horizon === undefined) {
    return timeline.slice(nextStartIndex)
  }
  let end = nextStartIndex + 1
  while (timeline[end] && timeline[end]!.at <= horizon) {
    end += 1
  }
  return timeline.slice(nextStartIndex, end)
}

const broadcastFactTypes = selectFactTypes('ownership', 'info')

/**
 * True if this type of event can change a broadcast even when it arrives in order. Other types matter only after a destroy, or when they
 * arrive late, because a late event may turn out to be the last event of an earlier broadcast.
 */
export const affectsBroadcasts = ({ type }: RecordedFact): boolean => broadcastFactTypes.has(type)

/**
 * Returns the events that may have changed a broadcast. An event qualifies if it starts a broadcast, if it follows the end and so puts
 * that end in doubt, if it arrived late, or if `affectsBroadcasts` returns true for it.
 */
const findRelevantFacts = (placed: readonly RoomTimelineEntry<RecordedFact>[]): ReadonlySet<RecordedFact> => {
  const relevant = new Set<RecordedFact>()
  let lowestLaterRevision = Infinity
  for (const { fact, beginsLife, afterDestroy } of placed.toReversed()) {
    if (beginsLife || afterDestroy || affectsBroadcasts(fact) || lowestLaterRevision < fact.revision) {
      relevant.add(fact)
    }
    lowestLaterRevision = Math.min(lowestLaterRevision, fact.revision)
  }
  return relevant
}

/** Returns the recording time of the last event that affects a broadcast. If `previous` is later, returns `previous` instead. */
export const getLastBroadcastChangeTime = (placed: readonly RoomTimelineEntry<RecordedFact>[], previous = ''): string =>
  [...findRelevantFacts(placed)].reduce((latest, { metadata }) => maxTimestamp(latest, metadata.recordedAt), previous)
