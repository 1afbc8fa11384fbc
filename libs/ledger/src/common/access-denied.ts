import { StreamAccessDeniedError } from '#store'

/** An ACL on one of the ledger's own streams must not keep every room from being recorded. */
export const ignoreAccessDenied = (error: unknown): undefined => {
  if (!(error instanceof StreamAccessDeniedError)) {
    throw error
  }
}
