export interface DeliveryItem<Payload> {
  /** The name of the stream that the item belongs to, such as a room's stream. Items from the same stream are delivered in order. */
  readonly lane: string
  /** The item's position in its stream. Later items have higher revisions. */
  readonly revision: number
  /** The cursor from which to read the following items. */
  readonly cursor: string
  readonly payload: Payload
}

interface ReadOptions {
  readonly after: string
  /** Restricts the read to this stream. Defaults to all streams. */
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
