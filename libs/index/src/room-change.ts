import type { RoomState } from '#room'

export interface RoomChange {
  readonly roomId: string
  readonly state: RoomState
  /** The room as the rows show it so far; undefined when there are none. */
  readonly previous: RoomState | undefined
  /** When something was last recorded of it. */
  readonly recordedAt: string
}

/** Brings some tables up to date with a room. */
export type TableWriter = (change: RoomChange) => void
