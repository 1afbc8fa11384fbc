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
  /** Set if the callback added nothing, because it repeats an erased event or belongs to expired data. */
  readonly cause?: 'erased' | 'expired'
  /** True if the callback was recorded without its body. Such a callback cannot be forwarded from the store. */
  readonly isBodyOmitted?: boolean
}
