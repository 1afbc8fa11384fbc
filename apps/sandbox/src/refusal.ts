/** Thrown where the vendor would refuse a call. The routes make the answer of it. */
export class Refusal extends Error {
  /** The vendor's `ErrorCode`; the message is its `ErrorInfo`. */
  readonly code: number
  constructor(code: number, info: string) {
    super(info)
    this.code = code
  }
}

/** 100002, the code for every parameter that does not fit. */
export const illegal = (info: string): Refusal => new Refusal(100002, info)
