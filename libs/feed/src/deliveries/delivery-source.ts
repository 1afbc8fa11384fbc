export interface DeliveryItem<Payload> {
  /** Items of one lane are delivered in order. A lane is a stream, such as that of a room. */
  readonly lane: string
  /** Position in the lane; it increases. */
  readonly revision: number
  /** Read on after this. */
  readonly cursor: string
  readonly payload: Payload
}

interface Reading {
  readonly after: string
  /** Only this lane. Default: all. */
  readonly lane?: string
  readonly limit: number
  /** Milliseconds to wait if there is nothing yet. */
  readonly waitMs: number
  readonly signal: AbortSignal
}

/** Supplies deliveries in recorded order. */
export interface DeliverySource<Payload> {
  /** @returns items, and the cursor to read on after, which advances even if no item matches. @throws StoreUnavailable */
  read(reading: Reading): Promise<{ readonly items: readonly DeliveryItem<Payload>[]; readonly cursor: string }>
}

export type DeliveryOutcome =
  | { readonly ok: true }
  /** `isFinal`: the target wants nothing more (410). `retryAfter`: milliseconds for which it wants no request. */
  | { readonly ok: false; readonly why: string; readonly isFinal?: boolean; readonly retryAfter?: number | undefined }
