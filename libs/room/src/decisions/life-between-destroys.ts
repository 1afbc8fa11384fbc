/**
 * If a destroy callback follows the end of a life by over 5 s, they enclose a life whose create callback is missing. The timeline finds such
 * a life by itself only beyond 60 s, because stored lives must keep their numbers. A shorter one gets a `RoomObserved` when its callbacks
 * are appended.
 */
import { decideVendorEvent, ledgerActor, toProvisionalFact, type UncommittedRoomEvent } from './decide-vendor-event.js'
import { isImported, type RecordedFact } from '../events/events.js'
import { isFact } from '../events/fact-types.js'
import { isOkFinding } from '../events/ok-finding.js'
import { getInitialLifecycle } from '../state/emptied-lives.js'
import { FullHistoryRequiredError, type RoomState } from '../state/room-state.js'
import { sameEndToleranceMs } from '../time/lost-lives.js'
import { isDestroyEventFromReconciliation } from '../time/estimated-times.js'
import { addMilliseconds, buildRoomTimeline, summarizeFact, type FactSummary, type RoomTimelineEntry } from '../time/timeline.js'
import { clockToleranceMs } from '../time/vendor-time.js'

const isTimedDestroy = ({ type, source, timeSource }: FactSummary): boolean =>
  type === 'RoomDestroyed' && source === 'callback' && timeSource === 'eventTime'

/** True for a `RoomObserved` that only says that a life had begun. */
const isLifeStart = ({ type, data }: RecordedFact): boolean =>
  type === 'RoomObserved' && data.exists && !data.info && data.owner === undefined

/** Keeps the `callback` metadata, which tells whether the fact is imported. */
const toFactWithCallback = (event: UncommittedRoomEvent): RecordedFact => {
  const fact = toProvisionalFact(event)
  return { ...fact, metadata: { ...fact.metadata, ...event.metadata } }
}

/**
 * Decides to begin each such life just before its first fact.
 * @param events The callbacks that are about to be appended. Append the result before them.
 * @param createEventId Its result must not depend on the callbacks, because an erasure keeps the ID.
 * @throws FullHistoryRequiredError if the state is compacted and there is such a life
 */
export const decideLivesBetweenDestroys = (
  state: RoomState,
  events: readonly UncommittedRoomEvent[],
  createEventId: () => string,
): readonly UncommittedRoomEvent[] => {
  if (!mayRevealLife(state, events)) {
    return []
  }
  const newFacts = new Set(events.filter(({ event }) => isFact(event)).map(toFactWithCallback))
  const firstFacts = findFirstFacts(buildRoomTimeline([...state.facts, ...newFacts], summarizeFact, getInitialLifecycle(state)), newFacts)
  if (firstFacts.length > 0 && state.snapshot) {
    throw new FullHistoryRequiredError()
  }
  return firstFacts.flatMap(({ first, endedAt }) =>
    decideVendorEvent(state, {
      id: createEventId(),
      fact: { type: 'RoomObserved', data: { roomId: first.fact.data.roomId, exists: true } },
      occurredAt: addMilliseconds(first.at, -1),
      timeSource: 'observed',
      occurredAfter: endedAt,
      source: 'reconciliation',
      actor: ledgerActor,
      ours: false,
    }),
  )
}

/** A cheap test, because every callback passes through here. It fails for a callback that is in order and finds the room open. */
const mayRevealLife = ({ facts, life }: RoomState, events: readonly UncommittedRoomEvent[]): boolean => {
  const destroyCount = events.filter(({ event }) => event.type === 'RoomDestroyed').length
  const newestTime = facts.at(-1)?.metadata.occurredAt ?? ''
  const isLate = events.some(({ metadata }) => metadata.occurredAt! <= newestTime)
  return destroyCount > (life?.status === 'destroyed' ? 0 : 1) || (isLate && facts.some(({ type }) => type === 'RoomDestroyed'))
}

type Entry = RoomTimelineEntry<RecordedFact>

/** Returns the first fact of each life that needs a start. Two destroys that were both stored before are left as they are. */
const findFirstFacts = (timeline: readonly Entry[], newFacts: ReadonlySet<RecordedFact>) => {
  const firstFacts: { readonly first: Entry; readonly endedAt: string }[] = []
  let end: Entry | undefined
  let factsSinceEnd: Entry[] = []
  for (const entry of timeline) {
    const { fact, summary, afterDestroy } = entry
    if (end && isTimedDestroy(summary) && isShortLife(end, entry)) {
      // An OK is dated by an estimate, so a start before it could precede the late create, and add a life.
      const first = factsSinceEnd.find((other) => !isOkFinding(other.summary) || isLifeStart(other.fact)) ?? entry
      const wasShownAsLife = factsSinceEnd.some((other) => isLifeStart(other.fact) || isOkFinding(other.summary))
      const needsStart = (wasShownAsLife && newFacts.has(first.fact)) || newFacts.has(end.fact) || newFacts.has(fact)
      if (needsStart && first.afterDestroy && addMilliseconds(first.at, -1) > end.at) {
        firstFacts.push({ first, endedAt: end.at })
      }
      end = entry
      factsSinceEnd = []
    } else if (summary.type === 'RoomDestroyed' && !afterDestroy) {
      end = isTimedDestroy(summary) || isDestroyEventFromReconciliation(summary) ? entry : undefined
      factsSinceEnd = []
    } else if (summary.type === 'RoomCreated' || (summary.exists === true && !afterDestroy && !isLifeStart(fact))) {
      end = undefined
    } else if (summary.type === 'RoomDestroyed' || summary.exists === false) {
      factsSinceEnd = []
    } else {
      factsSinceEnd.push(entry)
    }
  }
  return firstFacts
}

const isShortLife = (end: Entry, nextEnd: Entry): boolean => {
  const endedAgainAt = Date.parse(nextEnd.at)
  return endedAgainAt - getLatestEndTime(end, nextEnd.fact) > clockToleranceMs && endedAgainAt - Date.parse(end.at) <= sameEndToleranceMs
}

/**
 * A check's time is the earliest possible one, but its read was over when it was recorded. The callback tells how the vendor's clock
 * differed from ours, unless it was imported.
 */
const getLatestEndTime = ({ fact, summary, at }: Entry, callback: RecordedFact): number => {
  if (isTimedDestroy(summary)) {
    return Date.parse(at)
  }
  const recordedAt = Date.parse(fact.metadata.recordedAt) + (callback.metadata.clockOffsetMs ?? 0)
  return isImported(callback) ? Infinity : Math.max(Date.parse(at), recordedAt)
}
