/** JSON as it is stored: no `undefined`, no `Date`, and no functions. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }
export type JsonObject = { readonly [key: string]: Json }

export interface EventToAppend {
  /** A UUID. Appending the same ID again with the same expected revision counts as a retry and does not create a second event. */
  readonly id: string
  readonly type: string
  readonly data: JsonObject
  readonly metadata: JsonObject
}

export interface RecordedEvent extends EventToAppend {
  readonly stream: string
  /** The zero-based index of the event in its stream. */
  readonly revision: number
  /** The position in the global log. Positions increase but may have gaps, so use them only for ordering. */
  readonly position: bigint
  /**
   * Set if another program must have written this event to one of the ledger's streams. The value gives the reason. The event still has a
   * revision and is covered by the audit log, but other code must not trust its content. See `filterForeignEvents`.
   */
  readonly foreign?: string
}
