import type { VerifierMessage, ExportVerdict } from '#audit/export/verify'

export interface VerificationTrustOptions {
  /** The ledger's public keys, each in PEM or verifier key format. At least one must be valid. */
  readonly keys: readonly string[]
  /** An earlier checkpoint (a signed note) that the export must be consistent with. */
  readonly checkpoint?: string | undefined
  /** The key rotation history from `GET /v1/audit/public-keys`, used to link an old key to the current one. */
  readonly rotations?: string | undefined
  /** Whether to accept an export without a seal (its closing signature) and only show a warning. Defaults to false. */
  readonly allowUnsealed?: boolean | undefined
}

/**
 * The result of verifying a file. If the status is `verified` or `not-verified`, the result includes the verdict. With any other status,
 * verification could not run, and a single sentence explains why.
 */
export type FileVerdict =
  | { readonly is: 'verified' | 'not-verified'; readonly verdict: ExportVerdict; readonly sentences: readonly VerifierMessage[] }
  | { readonly is: 'not-an-export' | 'invalid-key' | 'invalid-rotations' | 'unreadable'; readonly sentences: readonly VerifierMessage[] }

/** The message that starts the verification worker. */
export interface VerifyRequest {
  readonly file: File
  readonly trusted: VerificationTrustOptions
}
/** A message from the verification worker: a progress update or the final verdict. */
export type VerifyMessage = { readonly bytesRead: number } | FileVerdict
