/** Thrown if the vendor would reject a call. The routes convert it to an error response. */
export class VendorApiError extends Error {
  /** The vendor's `ErrorCode`. The error's message is the `ErrorInfo`. */
  readonly code: number
  constructor(code: number, info: string) {
    super(info)
    this.code = code
  }
}

/** Creates error 100002, which the vendor returns for any invalid parameter. */
export const invalidParameterError = (info: string): VendorApiError => new VendorApiError(100002, info)
