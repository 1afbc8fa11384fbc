/** Extension points that let an optional feature, such as seat tracking, record its own events. The ledger works without extensions. */
import type { ParsedCallback } from '#live-engine'
import type { RoomState } from '#room'
import type { CallbackReceipt } from './callbacks/receipt.js'

/** A callback that the ledger has finished processing. If the callback produced an event, that event is already durable. */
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

/** The result of a seat check. `unanswered` means that the vendor did not return the seats. `skipped` means that no request was sent. */
export type SeatCheckOutcome = 'changed' | 'unchanged' | 'unanswered' | 'skipped'

/** Compares a room's seats with the vendor's, after the room itself has been reconciled. */
export interface SeatCheck {
  /** Checks the seats as part of a reconciliation check that a client requested. */
  check(roomId: string, room: RoomState): Promise<SeatCheckOutcome>
  /** Checks the seats as part of the drift scan. It skips rooms without an occupied seat, and calls the vendor at low priority. */
  checkInBackground(roomId: string, room: RoomState): Promise<SeatCheckOutcome>
}
