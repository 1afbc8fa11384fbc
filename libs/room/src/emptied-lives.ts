/** Retention can empty the oldest lives of a room ID that is still in use. The emptied events stay in the stream, without their content. */
import type { EmptiedLives, RoomState } from './room-state.js'
import { initialLifecycle, type LifecycleState } from './timeline.js'

/** The type that an event gets when retention removes its content. */
export const emptiedEventType = 'Emptied'
/** The type of the event that records, in a room's stream, which of its events retention has emptied. It does not appear in the feed. */
export const livesEmptiedEventType = 'LivesEmptied'

/** The `data` of an emptied event in a room's stream. */
export type EmptiedEventData = {
  /** The number of the last emptied life. */
  readonly lives: number
  /** When the last emptied life ended. */
  readonly until: string
}

/** Returns the lifecycle state just before the first of a room's facts. */
export const getInitialLifecycle = ({ snapshot, emptied }: Pick<RoomState, 'snapshot' | 'emptied'>): LifecycleState =>
  snapshot?.from ?? emptied ?? initialLifecycle

/** Returns `previous` itself unless the events show that more lives were emptied. */
export const evolveEmptiedLives = (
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

/** True if a fact with this time belongs to a life that retention has emptied. Recording it would bring that life back. */
export const isInEmptiedLife = ({ emptied }: Pick<RoomState, 'emptied'>, occurredAt: string): boolean =>
  emptied !== undefined && occurredAt <= emptied.endedAt
