import type { VerifierMessage, ExportVerdict } from '#audit/export/verify'

export interface Trusted {
  /** Public keys of the ledger, each as a verifier string or PEM. One that is valid is enough. */
  readonly keys: readonly string[]
  /** An older checkpoint (signed note), of which the export must be the continuation. */
  readonly checkpoint?: string | undefined
  /** What `GET /v1/audit/public-keys` answered: leads from an old key to the one of today. */
  readonly rotations?: string | undefined
  /** Accepts an export whose seal is missing, with a warning. Default: no. */
  readonly allowUnsealed?: boolean | undefined
}

/** `verified` and `not-verified` come with the verdict; with the others nothing was verified, and the only sentence says why. */
export type FileVerdict =
  | { readonly is: 'verified' | 'not-verified'; readonly verdict: ExportVerdict; readonly sentences: readonly VerifierMessage[] }
  | { readonly is: 'not-an-export' | 'invalid-key' | 'invalid-rotations' | 'unreadable'; readonly sentences: readonly VerifierMessage[] }

/** What the verifying thread is started with. */
export interface Task {
  readonly file: File
  readonly trusted: Trusted
}
/** How far it is; last, the verdict. */
export type Reply = { readonly bytesRead: number } | FileVerdict
