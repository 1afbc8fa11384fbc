/** The codes are stored and released, so keep each one's meaning. */
export type QuarantineCode =
  | 'missing-command'
  | 'command-mismatch'
  | 'unknown-command'
  | 'unusable-json'
  | 'invalid-fields'
  | 'other-application'
  | 'access-denied'
  | 'stream-deleted'
  | 'append-failed'

/** Why a callback is quarantined. */
export interface QuarantineReason {
  /** The reason in English. The text names fields but never includes their values. */
  readonly why: string
  /** The kind of reason, for a client that has its own texts. */
  readonly whyCode: QuarantineCode
}
