import { randomBytes } from 'node:crypto'
import type { VendorEnvelope } from '#live-engine/wire'

/** The result of a vendor command: the optional `Response` object of the envelope, or the vendor's private error code. */
export type Outcome = ReturnType<typeof done> | Refusal

export interface Refusal {
  readonly ok: false
  readonly code: number
  readonly info: string
}

export const done = (response?: Readonly<Record<string, unknown>>) => ({ ok: true, response }) as const
export const refuse = (code: number, info: string): Refusal => ({ ok: false, code, info })

/** 100002, the code for every parameter that does not fit. */
export const illegal = (info: string): Refusal => refuse(100002, info)

let sequence = 0

/** The JSON that answers every vendor call, whatever became of it (live-engine §3); the request id has the look of the vendor's and never repeats. */
export function envelope(outcome: Outcome): VendorEnvelope {
  sequence += 1
  const RequestId = `Id-${randomBytes(16).toString('hex')}-O-Seq-${sequence}`
  if (!outcome.ok) return { ActionStatus: 'FAIL', ErrorInfo: outcome.info, ErrorCode: outcome.code, RequestId }
  return { ActionStatus: 'OK', ErrorInfo: '', ErrorCode: 0, RequestId, ...(outcome.response && { Response: outcome.response }) }
}
