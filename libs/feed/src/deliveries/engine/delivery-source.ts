import type { LanePosition } from './lanes.js'

/** A source ends a page with the item that reaches this total `size`. A full page of ordinary items is smaller. */
export const maxBytesPerPage = 1024 * 1024

export interface DeliveryItem<Payload> extends LanePosition {
  /** The cursor from which to read the following items. */
  readonly cursor: string
  readonly payload: Payload
  /** The approximate size of the payload in bytes. */
  readonly size: number
}

interface ReadOptions {
  readonly after: string
  /** Restricts the read to one lane (a per-stream delivery queue). Defaults to all lanes. */
  readonly lane?: string
  readonly limit: number
  /** How long to wait if there are no items yet. */
  readonly waitMs: number
  readonly signal: AbortSignal
}

/** Supplies the items to deliver, in recording order. */
export interface DeliverySource<Payload> {
  /**
   * Returns a page of items and the cursor for the next read. The cursor advances even if no item matches.
   * @throws StoreUnavailableError
   */
  read(options: ReadOptions): Promise<{ readonly items: readonly DeliveryItem<Payload>[]; readonly cursor: string }>
}

export type DeliveryOutcome =
  | { readonly ok: true }
  /** `isFinal` is true if the target responded with 410 Gone. `retryAfter` is the delay that the target asked for, in milliseconds. */
  | { readonly ok: false; readonly why: string; readonly isFinal?: boolean; readonly retryAfter?: number | undefined }
