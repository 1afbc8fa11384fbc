/**
 * Begins a life whose create callback is missing, just before its first callback. Without that start, the callbacks would count as changes to
 * the destroyed room. The start is a `RoomObserved` that says nothing else, and gives way if the create arrives after all.
 */
import { decideVendorEvent, ledgerActor, toProvisionalFact, type UncommittedRoomEvent } from './decide-vendor-event.js'
import type { RecordedFact } from '../events/events.js'
import { isFact } from '../events/fact-types.js'
import { getInitialLifecycle } from '../state/emptied-lives.js'
import type { RoomState } from '../state/room-state.js'
import { isAbsence } from '../time/dated-fact.js'
import { isStoredLifeStart, isTimedDestroy, maxShortLifeMs, showsReopening } from '../time/lost-lives.js'
import { buildRoomTimeline, summarizeFact, type RoomTimelineEntry } from '../time/timeline.js'
import { addMilliseconds, getElapsedMs, maxTimestamp } from '../time/timestamps.js'
import { getSecondWindow } from '../time/windows.js'

type Entry = RoomTimelineEntry<RecordedFact>

interface MissingStart {
  /** When the room was last known to be gone. */
  readonly endedAt: string
  readonly firstCallback: Entry
  /** The destroy callback or the read that proves the life. */
  readonly proof: Entry
  /** Identifies what needs this start. */
  readonly key: string
}

/**
 * Decides the starts that new facts make necessary. A start that was missing before them stays missing, so that the lives that an earlier
 * release recorded keep their numbers.
 * @param events The events that are about to be appended, for a check or for callbacks. Append the result before them.
 * @param createEventId Its result must not depend on the callbacks. An erasure keeps this ID, from which their accounts could be guessed.
 */
export const decideLifeStarts = (
  state: RoomState,
  events: readonly UncommittedRoomEvent[],
  createEventId: (index: number) => string,
): readonly UncommittedRoomEvent[] => {
  const newEvents = events.filter(({ event }) => isFact(event))
  if (!mayRevealLife(state, newEvents)) {
    return []
  }
  const starts = findMissingStarts(state, [...state.facts, ...newEvents.map(toProvisionalFact)])
  const formerKeys = new Set(starts.length > 0 ? findMissingStarts(state, state.facts).map(({ key }) => key) : [])
  const newStarts = starts.filter(({ key }) => !formerKeys.has(key))
  return newStarts.flatMap(
    (
      {
        endedAt,
        firstCallback,
        proof: {
          summary: { roomCreatedAt },
        },
      },
      index,
    ) =>
      decideVendorEvent(state, {
        id: createEventId(index),
        fact: { type: 'RoomObserved', data: { roomId: firstCallback.fact.data.roomId, exists: true } },
        occurredAt: maxTimestamp(addMilliseconds(firstCallback.at, -1), addMilliseconds(endedAt, 1)),
        timeSource: 'observed',
        occurredAfter: endedAt,
        ...(roomCreatedAt !== undefined && { roomCreatedAt }),
        source: 'reconciliation',
        actor: ledgerActor,
        ours: false,
      }),
  )
}

/** A cheap test, because every callback passes through here. It fails for a callback that is in order and finds the room open. */
const mayRevealLife = ({ facts, life, emptied }: RoomState, events: readonly UncommittedRoomEvent[]): boolean => {
  const destroyCount = events.filter(({ event }) => event.type === 'RoomDestroyed').length
  const newestTime = facts.at(-1)?.metadata.occurredAt ?? ''
  const isLate = events.some(({ metadata }) => metadata.occurredAt! <= newestTime)
  const hasFinding = events.some(({ metadata }) => metadata.source === 'reconciliation')
  if (isLate || hasFinding) {
    return destroyCount > 0 || emptied !== undefined || facts.some(({ type }) => type === 'RoomDestroyed')
  }
  return destroyCount > (life?.status === 'destroyed' ? 0 : 1)
}

/** Looks at each period in which the room is closed, from a report that it is gone to the next fact that begins or ends a life. */
const findMissingStarts = (state: RoomState, facts: readonly RecordedFact[]): readonly MissingStart[] => {
  const starts: MissingStart[] = []
  let end: Entry | undefined
  let endedAt = state.emptied?.endedAt
  let sinceEnd: Entry[] = []
  for (const entry of buildRoomTimeline(facts, summarizeFact, getInitialLifecycle(state))) {
    const { summary } = entry
    const isOpening =
      summary.type === 'RoomCreated' || (showsReopening(summary) && (!isStoredLifeStart(summary) || summary.roomCreatedAt !== undefined))
    const isEnding = summary.type === 'RoomDestroyed' || (isAbsence(summary) && endedAt !== undefined)
    if (!isOpening && !isEnding) {
      sinceEnd.push(entry)
      continue
    }
    const start = endedAt === undefined ? undefined : findMissingStart(end, endedAt, sinceEnd, entry)
    if (start) {
      starts.push(start)
    }
    end = isEnding ? entry : undefined
    endedAt = end?.at
    sinceEnd = []
  }
  return starts
}

const findMissingStart = (end: Entry | undefined, endedAt: string, sinceEnd: readonly Entry[], proof: Entry): MissingStart | undefined => {
  const createdAfter = getEarliestCreation(end, endedAt, proof)
  const candidates = [...sinceEnd, proof].filter(({ at }) => createdAfter !== undefined && at > createdAfter)
  const first = candidates.find(({ summary }) => summary.source === 'callback' || isStoredLifeStart(summary))
  if (!first || isStoredLifeStart(first.summary)) {
    return undefined
  }
  // If a stored start or a read has begun the life, an earlier callback adds no life, and only moves its start.
  const isBegun = proof.summary.type === 'RoomObserved' || candidates.some(({ summary }) => isStoredLifeStart(summary))
  return { endedAt, firstCallback: first, proof, key: `${isBegun ? first.fact.id : end?.fact.id} ${proof.fact.id}` }
}

/** Returns a time after which the room was created again, or undefined if `proof` proves no life that needs a stored start. */
const getEarliestCreation = (end: Entry | undefined, endedAt: string, { summary, at }: Entry): string | undefined => {
  if (summary.roomCreatedAt !== undefined) {
    // A room that is older than the destroy was not opened again: either the read or the destroy is wrong.
    const second = getSecondWindow(summary.roomCreatedAt)
    return endedAt <= second.by ? second.after : undefined
  }
  // A room ends only once. Without a window or an `EventTime`, however, nothing tells how late the first end can have been.
  const isEndDated = end !== undefined && (end.summary.window !== undefined || isTimedDestroy(end.summary))
  return isTimedDestroy(summary) && isEndDated && getElapsedMs(endedAt, at) <= maxShortLifeMs ? endedAt : undefined
}
