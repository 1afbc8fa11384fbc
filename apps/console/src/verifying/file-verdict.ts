import type { ExportVerdict, TrustOptions, VerifierMessage } from '#audit/export/verify'

/** The verdict, or the reason why verification could not run. */
export type FileVerdict = { readonly verdict: ExportVerdict } | { readonly failure: VerifierMessage }

/** The message that starts the verification worker. */
export interface VerifyRequest {
  readonly files: readonly File[]
  readonly trusted: TrustOptions
  /**
   * The evidence, export, or checkpoint of an earlier audit. It takes precedence over `trusted.checkpoint`. The file of an empty form field
   * has no name, and is ignored.
   */
  readonly checkpointFile?: File | undefined
}
/** A message from the verification worker: the progress from 0 to 1, or the final verdict. */
export type VerifyMessage = { readonly progress: number } | FileVerdict
