/** Thrown where the vendor would refuse a call. The routes make the answer of it. */
export class VendorApiError extends Error {
  /** The vendor's `ErrorCode`; the message is its `ErrorInfo`. */
  readonly code: number
  constructor(code: number, info: string) {
    super(info)
    this.code = code
  }
}

/** 100002, the code for every parameter that does not fit. */
export const invalidParameterError = (info: string): VendorApiError => new VendorApiError(100002, info)
