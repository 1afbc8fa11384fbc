import type { Observation, RoomState } from '#room'
import type { GracePeriod } from './grace-period.js'

/** The result of a seat check. `unanswered` means that the vendor did not return the seats. `skipped` means that no request was sent. */
export type SeatCheckOutcome = 'changed' | 'unchanged' | 'unanswered' | 'skipped'

/** Compares a room's seats with the vendor's, after the room itself has been reconciled. */
export interface SeatCheck {
  /** Checks the seats as part of a reconciliation check that a client requested. */
  check(roomId: string, room: RoomState): Promise<SeatCheckOutcome>
  /** Checks the seats of a room that the drift scan has just read. It calls the vendor at low priority, and a difference has to wait. */
  checkInBackground(room: RoomState, roomRead: Observation, gracePeriod: GracePeriod): Promise<void>
}
