import type { ProblemType } from './generated/routes.js'
import type { components } from './generated/schema.js'

/** The body of an error response (RFC 9457). */
export type Problem = components['schemas']['Problem']

/** Returns whether a request that failed with this HTTP status might succeed later. For a command, use `LedgerError.isRetryable`. */
export const isRetryableStatus = (status: number): boolean => status === 408 || status === 429 || status >= 500

/** Thrown if the service, or a proxy in front of it, responds with an error status, or if a response is not the service's own. */
export class LedgerError extends Error {
  override readonly name = 'LedgerError'
  readonly status: number
  /** The problem type, or `about:blank` if the response has no problem details. A newer version of the service may add more types. */
  readonly type: ProblemType | 'about:blank'
  /** The problem details from the response body. Undefined if the body has none, for example if it is a proxy's error page. */
  readonly problem: Problem | undefined
  /** The value of the `Retry-After` header. */
  readonly retryAfterSeconds: number | undefined
  /** True if the same request, with the same `Idempotency-Key`, might succeed later. */
  readonly isRetryable: boolean

  constructor(response: Response, body: unknown, message = `The request failed with status ${response.status}.`) {
    const problem = isProblem(body) ? body : undefined
    super(problem?.detail ?? message)
    this.status = response.status
    this.type = (problem?.type as ProblemType | undefined) ?? 'about:blank'
    this.problem = problem
    const retryAfter = response.headers.get('Retry-After') ?? ''
    this.retryAfterSeconds = /^\d+$/.test(retryAfter) ? Number(retryAfter) : undefined
    // A key repeats the rejection of its operation, unless the vendor only throttled it.
    this.isRetryable = isRetryableStatus(this.status) && (this.status === 429 || problem?.operationId === undefined)
  }
}

/** Thrown if no complete response arrives. If the request was a command, the service may still have recorded it. */
export class LedgerConnectionError extends Error {
  override readonly name = 'LedgerConnectionError'

  constructor(cause: unknown) {
    super('Room Ledger did not send a complete response. Check its URL and that it is running.', { cause })
  }
}

/**
 * Returns true if `fetch` failed because of the network. The standard reports that as a `TypeError`, and only the wording, which differs
 * between runtimes, tells it from a programming error. Other implementations use a system error code.
 */
export const isNetworkFailure = (error: unknown): boolean => {
  const { name, message = '', code = '' } = Object(error) as Partial<Record<'name' | 'message' | 'code', string>>
  return (
    (name === 'TypeError' &&
      /fetch failed|failed to fetch|load failed|network|connect|terminated|timed out|stream|sending request/i.test(message)) ||
    name === 'TimeoutError' ||
    name === 'AbortError' ||
    /^(ECONN|ENET|EHOST|ENOTFOUND|EAI_|EPIPE|ETIMEDOUT|UND_ERR_|Connection)/.test(code)
  )
}

const isProblem = (body: unknown): body is Problem => typeof body === 'object' && body !== null && 'type' in body && 'detail' in body
