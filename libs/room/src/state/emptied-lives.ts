/**
 * When a room ID is reused, the retention policy can remove the room's oldest broadcasts (lives). Their events stay in the stream, but are
 * "emptied": their content is deleted.
 */
import type { EmptiedLives, RoomFacts, RoomState } from './room-state.js'
import { initialLifecycle, type LifecycleState } from '../time/timeline.js'

/** The type that an event is given when the retention policy deletes its content. */
export const emptiedEventType = 'Emptied'
/**
 * The type of the event that is appended to a room's stream when the retention policy deletes the content of old events. It identifies the
 * affected events, and does not appear in the feed.
 */
export const livesEmptiedEventType = 'LivesEmptied'

/** The `data` that remains in an event after the retention policy has deleted its content. */
export type EmptiedEventData = {
  /** The number of the most recent broadcast that the retention policy removed. */
  readonly lives: number
  /** When the most recently removed broadcast ended. */
  readonly until: string
}

/** Returns the room's lifecycle state (its broadcast number and whether it was open) just before the first event in `RoomState.facts`. */
export const getInitialLifecycle = ({ lifecycleBefore, emptied }: Omit<RoomFacts, 'facts'>): LifecycleState =>
  lifecycleBefore ?? emptied ?? initialLifecycle

/** Updates the record of which broadcasts the retention policy has removed. Returns `previous` if the events show no further removals. */
export const updateEmptiedLives = (
  previous: EmptiedLives | undefined,
  events: readonly { readonly type: string; readonly data: object }[],
): EmptiedLives | undefined => {
  let emptied = previous
  for (const { type, data } of events) {
    const { lives, until }: Partial<EmptiedEventData> = type === emptiedEventType ? data : {}
    if (typeof lives === 'number' && typeof until === 'string' && lives > (emptied?.life ?? 0)) {
      emptied = { life: lives, isOpen: false, endedAt: until }
    }
  }
  return emptied
}

/**
 * True if `occurredAt` falls within the broadcasts that the retention policy has removed. Such an event must not be recorded, because it
 * would make a removed broadcast reappear.
 */
export const isRemovedByRetention = ({ emptied }: Pick<RoomState, 'emptied'>, occurredAt: string): boolean =>
  emptied !== undefined && occurredAt <= emptied.endedAt
