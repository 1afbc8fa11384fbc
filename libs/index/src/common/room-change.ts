import type { CachedRoom } from '#room'

export interface RoomChange {
  readonly roomId: string
  readonly state: CachedRoom
  /** The state that the existing rows reflect, or undefined if the room has no rows yet. */
  readonly previous: CachedRoom | undefined
  /** When the room's latest event was recorded. */
  readonly recordedAt: string
}

/** Updates one or more tables after a room has changed. */
export type TableWriter = (change: RoomChange) => void

/** Thrown when a room's events cannot be indexed. A retry will not help, and other rooms are not affected. */
export class RoomIndexingError extends Error {
  override readonly name = 'RoomIndexingError'
  readonly stream: string
  /** The log position of the event that failed. If it is not known which event failed, this is the position of the room's last event. */
  readonly position: bigint

  constructor({ stream, position }: { readonly stream: string; readonly position: bigint }, cause: unknown) {
    super(cause instanceof Error ? cause.message : String(cause), { cause })
    this.stream = stream
    this.position = position
  }
}
