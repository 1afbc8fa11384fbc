import type { RoomState } from '#room'

export interface RoomChange {
  readonly roomId: string
  readonly state: RoomState
  /** The state that the existing rows reflect, or undefined if the room has no rows yet. */
  readonly previous: RoomState | undefined
  /** When the room's latest event was recorded. */
  readonly recordedAt: string
}

/** Updates one or more tables after a room has changed. */
export type TableWriter = (change: RoomChange) => void
