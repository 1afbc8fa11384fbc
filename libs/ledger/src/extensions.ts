/** The hooks through which an optional feature takes part in recording. The ledger works without them. */
import type { ParsedCallback } from '#live-engine'
import type { RoomState } from '#room'
import type { CallbackReceipt } from './callbacks/receipt.js'

/** A callback whose own event, if it has one, is already durable. */
export interface ProcessedCallback {
  readonly callback: ParsedCallback
  readonly receipt: CallbackReceipt
}

/** Records additional events for callbacks. The methods resolve to the final receipts once those events are durable. */
export interface CallbackExtension {
  afterReceive(processed: ProcessedCallback): Promise<CallbackReceipt>
  afterImport(batch: readonly ProcessedCallback[]): Promise<readonly CallbackReceipt[]>
  /** Starts the extension's background work. */
  start(): void
  /** Finishes the background work. Call it after the last callback, while the store is still open. */
  stop(): Promise<void>
}

/** `unanswered` means that the vendor did not return the seats, and `skipped` means that it was not asked for them. */
export type SeatCheckOutcome = 'changed' | 'unchanged' | 'unanswered' | 'skipped'

/** Compares a room's seats with the vendor's, after the room itself has been reconciled. */
export interface SeatCheck {
  /** For a check that a client has requested. */
  check(roomId: string, room: RoomState): Promise<SeatCheckOutcome>
  /** For the drift scan. It skips rooms without an occupied seat, and calls the vendor at low priority. */
  checkInBackground(roomId: string, room: RoomState): Promise<SeatCheckOutcome>
}
