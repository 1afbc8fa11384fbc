import type { DatabaseSync } from 'node:sqlite'
import {
  maxTimestamp,
  OnAirReplay,
  type OnAirEvent,
  type OnAirResult,
  type RecordedFact,
  type RoomLifeBounds,
  type StoredBroadcast,
} from '#room'
import type { OnAirEventTable } from './on-air-events.js'
import { createActionLookup, CachedActionLookup } from './room-actions.js'
import type { RoomChange } from '../common/room-change.js'
import { createSettledPeriodsTable } from './settled-periods.js'

/** A checkpoint stays at least this many events behind the newest, so that a callback that is slightly late needs no full replay. */
const recentEventCount = 50

/** The state of a live broadcast's replay after the events that occurred before `until`. */
interface Checkpoint {
  readonly life: number
  /** The facts about the broadcast that the replay depends on. */
  readonly basis: string
  readonly replay: OnAirReplay
  readonly actions: CachedActionLookup
  readonly until: string | undefined
  /** When the last of those events was recorded. */
  readonly recordedAt: string
  /** The last batch of settled periods. If the table disagrees, the transaction that made this checkpoint was rolled back. */
  readonly batch: number | undefined
}

interface BroadcastReplay extends OnAirResult {
  /** When the last on-air event was recorded, or an empty string if there is none. */
  readonly recordedAt: string
  readonly hasChangedSettledPeriods: boolean
}

const findLastRecordedAt = (events: readonly OnAirEvent[], previous: string): string =>
  events.reduce((latest, { metadata }) => maxTimestamp(latest, metadata.recordedAt), previous)

/** A late fact can show that an account was online after a lost heartbeat. A create or a destroy can change the times of other facts. */
const isOutdatedBy = ({ actions, until = '' }: Checkpoint, { type, metadata: { actor, occurredAt } }: RecordedFact): boolean =>
  type === 'RoomCreated' || type === 'RoomDestroyed' || (occurredAt < until && actions.wasLookedUp(actor.id))

/** Returns the time up to which a checkpoint should advance, or undefined if too few events precede the recent ones. */
const findSplitPoint = ({ startedAt }: RoomLifeBounds, sortedEvents: readonly OnAirEvent[]): string | undefined => {
  const time = sortedEvents.length > 2 * recentEventCount ? sortedEvents.at(-recentEventCount)!.metadata.occurredAt : undefined
  return time !== undefined && time > sortedEvents[0]!.metadata.occurredAt && time >= (startedAt ?? '') ? time : undefined
}

/**
 * Replays the on-air events of broadcasts. A room may never close, so a long live broadcast continues from a checkpoint in memory, and its
 * older periods go to `settled_on_air`. Without a checkpoint, as after a restart, the broadcast is replayed in full once.
 */
export const createOnAirReplayer = (db: DatabaseSync, eventTable: OnAirEventTable) => {
  const checkpointsByRoom = new Map<string, Checkpoint>()
  const settledPeriods = createSettledPeriodsTable(db)
  const lookUpActions = createActionLookup(db)

  /** Removes the checkpoint from the cache, so that a replay that fails does not leave it half advanced. */
  const takeCheckpoint = (broadcast: StoredBroadcast & RoomLifeBounds): Checkpoint => {
    const { roomId, life, status, startedAt, startedWithin, previousEnd } = broadcast
    const owners = [...new Set(broadcast.owners.flatMap(({ account }) => account ?? []))]
    const basis = JSON.stringify([status, startedAt, startedWithin, previousEnd, owners])
    const cached = checkpointsByRoom.get(roomId)
    if (cached?.life === life) {
      checkpointsByRoom.delete(roomId)
      if (cached.basis === basis && cached.batch === settledPeriods.findLastBatch(roomId, life)) {
        return cached
      }
    }
    const actions = new CachedActionLookup(lookUpActions(roomId))
    const replay = new OnAirReplay(broadcast, owners, actions.hasChangedRoom)
    return { life, basis, replay, actions, until: undefined, recordedAt: '', batch: undefined }
  }

  return {
    /** The result omits the periods that are in `settled_on_air`. */
    replay: (broadcast: StoredBroadcast & RoomLifeBounds): BroadcastReplay => {
      const { roomId, life, status } = broadcast
      const checkpoint = takeCheckpoint(broadcast)
      const events = eventTable.readLife(roomId, broadcast, checkpoint.until)
      const splitPoint = status === 'live' ? findSplitPoint(broadcast, events) : undefined
      const olderEvents = events.filter(({ metadata }) => metadata.occurredAt < (splitPoint ?? ''))
      const endedPeriods = checkpoint.replay.advance(olderEvents)
      const result = checkpoint.replay.finish(events.slice(olderEvents.length))

      const hasRemovedPeriods = checkpoint.until === undefined && settledPeriods.remove(roomId, life, life)
      if (splitPoint !== undefined) {
        const batch = settledPeriods.append(roomId, life, endedPeriods)
        const recordedAt = findLastRecordedAt(olderEvents, checkpoint.recordedAt)
        checkpointsByRoom.set(roomId, { ...checkpoint, until: splitPoint, recordedAt, batch })
      } else if (checkpoint.until !== undefined) {
        checkpointsByRoom.set(roomId, checkpoint)
      }
      const hasChangedSettledPeriods = hasRemovedPeriods || splitPoint !== undefined
      return { ...result, recordedAt: findLastRecordedAt(events, checkpoint.recordedAt), hasChangedSettledPeriods }
    },
    /** Call this after on-air events were added or removed. `since` is the time of the earliest, in Unix milliseconds. */
    noteOnAirEvents: (roomId: string, since: number): void => {
      if (since < Date.parse(checkpointsByRoom.get(roomId)?.until ?? '')) {
        checkpointsByRoom.delete(roomId)
      }
    },
    /** Call this after the room's actions are written. */
    noteFacts: ({ roomId, state, previous }: Omit<RoomChange, 'recordedAt'>): void => {
      const checkpoint = checkpointsByRoom.get(roomId)
      if (!checkpoint) {
        return
      }
      const knownFacts = new Set(previous?.facts)
      const newFacts = state.facts.filter((fact) => !knownFacts.has(fact))
      for (const { metadata } of newFacts) {
        checkpoint.actions.noteAction(metadata.actor.id)
      }
      if (!previous || newFacts.some((fact) => isOutdatedBy(checkpoint, fact))) {
        checkpointsByRoom.delete(roomId)
      }
    },
    /** Removes everything about the room's broadcasts after the first `life`. */
    remove: (roomId: string, life: number): void => {
      checkpointsByRoom.delete(roomId)
      settledPeriods.remove(roomId, life + 1, Number.MAX_SAFE_INTEGER)
    },
  }
}
