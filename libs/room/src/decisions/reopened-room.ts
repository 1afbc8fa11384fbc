/**
 * If the create callback of a reused room ID is lost, a reconciliation check begins the new life. The callbacks that are dated before that
 * check would then count as changes to the destroyed room, although its `CreateTime` shows that they belong to the new one.
 */
import { decideVendorEvent, ledgerActor, toProvisionalFact, type UncommittedRoomEvent } from './decide-vendor-event.js'
import { computeOccurredAfter } from './occurred-after.js'
import type { RecordedFact } from '../events/events.js'
import { isFact } from '../events/fact-types.js'
import { getInitialLifecycle } from '../state/emptied-lives.js'
import { FullHistoryRequiredError, type RoomState } from '../state/room-state.js'
import { addMilliseconds, buildRoomTimeline, summarizeFact } from '../time/timeline.js'

/**
 * Decides to begin a life just before the first such callback, with a `RoomObserved`. A `RoomCreated` would begin another life if the lost
 * callback arrived after all. Either the check or the callback must be new, so an existing record is left as it is.
 * @param events The events that are about to be appended, for a check or for callbacks. Append the result before them.
 * @param createEventId Its result must not depend on the callback. An erasure keeps this event's ID, from which the callback's accounts
 * could then be guessed.
 * @throws FullHistoryRequiredError if the state is compacted and the decision needs older events
 */
export const decideEarlierLifeStart = (
  state: RoomState,
  events: readonly UncommittedRoomEvent[],
  createEventId: () => string,
): readonly UncommittedRoomEvent[] => {
  if (!events.some((event) => mayRevealEarlierStart(state, event))) {
    return []
  }
  if (state.snapshot) {
    throw new FullHistoryRequiredError()
  }
  const newFacts = new Set(events.filter(({ event }) => isFact(event)).map(toProvisionalFact))
  return findFirstCallbacks(state, newFacts).flatMap(({ callback, roomCreatedAt }) => {
    const fact = { type: 'RoomObserved', data: { roomId: callback.data.roomId, exists: true } } as const
    const occurredAt = addMilliseconds(callback.metadata.occurredAt, -1)
    const occurredAfter = computeOccurredAfter(state, fact, occurredAt, undefined)
    return decideVendorEvent(state, {
      id: createEventId(),
      fact,
      occurredAt,
      timeSource: 'observed',
      ...(occurredAfter !== undefined && { occurredAfter }),
      roomCreatedAt,
      source: 'reconciliation',
      actor: ledgerActor,
      ours: false,
    })
  })
}

/** A cheap test, because every callback passes through here. It holds for a check, and for a callback that a check has overtaken. */
const mayRevealEarlierStart = ({ facts }: RoomState, { metadata }: UncommittedRoomEvent): boolean => {
  const { occurredAt = '', roomCreatedAt } = metadata
  if (roomCreatedAt !== undefined) {
    return true
  }
  const laterFacts = facts.slice(facts.findLastIndex((fact) => fact.metadata.occurredAt < occurredAt) + 1)
  return laterFacts.some((fact) => fact.metadata.roomCreatedAt !== undefined)
}

/** Returns the first callback of each life that a check has begun too late, with that life's `CreateTime`. */
const findFirstCallbacks = (state: RoomState, newFacts: ReadonlySet<RecordedFact>) => {
  const firstCallbacks: { readonly callback: RecordedFact; readonly roomCreatedAt: string }[] = []
  let endedAt = state.emptied?.endedAt
  let factsAfterDestroy: RecordedFact[] = []
  for (const entry of buildRoomTimeline([...state.facts, ...newFacts], summarizeFact, getInitialLifecycle(state))) {
    const { fact, at, beginsLife, afterDestroy } = entry
    const { roomCreatedAt } = fact.metadata
    if (beginsLife && roomCreatedAt !== undefined && endedAt !== undefined) {
      // `CreateTime` is rounded down. A life that began within that second could sort before its own create callback.
      const createdBy = addMilliseconds(roomCreatedAt, 1000)
      const candidates = newFacts.has(fact) ? factsAfterDestroy : factsAfterDestroy.filter((candidate) => newFacts.has(candidate))
      const callback = candidates.find(({ metadata }) => metadata.occurredAt >= createdBy)
      // A room that is older than the destroy was not opened again: either the read or the destroy is wrong.
      if (callback && endedAt < createdBy) {
        firstCallbacks.push({ callback, roomCreatedAt })
      }
    }
    if (fact.type === 'RoomDestroyed') {
      endedAt = at
      factsAfterDestroy = []
    } else if (afterDestroy) {
      factsAfterDestroy.push(fact)
    }
  }
  return firstCallbacks
}
