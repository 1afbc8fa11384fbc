/**
 * The result of receiving a callback. `refused` means that the body was not JSON and nothing was stored. If a room event was stored,
 * `position` is the position of the room's last event, `operationId` identifies the operation that the callback confirms, and `occurredAt`
 * is the vendor's timestamp.
 */
export type CallbackReceipt = (
  | {
      readonly kind: 'recorded'
      readonly position: string
      readonly operationId?: string | undefined
      readonly occurredAt?: string | undefined
    }
  | { readonly kind: 'duplicate' | 'kept' | 'ignored' }
  | { readonly kind: 'quarantined' | 'refused'; readonly why: string }
) & {
  /** True if the callback is recorded without its body, so that it cannot be forwarded from the store. */
  readonly isBodyOmitted?: boolean
}

/** The result of importing a callback. `erased` means that it was skipped, because an erasure has removed a person from it. */
export type ImportReceipt = CallbackReceipt | { readonly kind: 'erased' }
