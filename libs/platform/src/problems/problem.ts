import { toUriReference } from '../routes/paths.js'
import { problemTypes, type ProblemType } from './problem-types.js'

/** A rule that a field breaks, for a client that has its own texts. */
export interface Violation {
  readonly code: string
  readonly limit?: number | undefined
}

export interface ProblemOptions {
  readonly type: ProblemType
  readonly detail: string
  /** Error messages by field name. */
  readonly errors?: Readonly<Record<string, readonly string[]>> | undefined
  readonly violations?: Readonly<Record<string, readonly Violation[]>> | undefined
  readonly vendor?: { readonly errorCode?: number; readonly errorInfo?: string; readonly requestId?: string } | undefined
  readonly operationId?: string | undefined
  readonly roomIds?: readonly string[] | undefined
  readonly holdIds?: readonly string[] | undefined
  /** The mentions that an erasure needs a choice about. */
  readonly mentions?: object | undefined
  /** The value of the `Retry-After` header, in seconds. */
  readonly retryAfter?: number | undefined
  readonly headers?: Readonly<Record<string, string>> | undefined
}

/**
 * An error response in the RFC 9457 problem details format. Only the HTTP layer throws it.
 * @example throw new Problem({ type: 'not-found', detail: 'Room "live-42" was not found.' })
 */
export class Problem extends Error {
  readonly status: number

  constructor(readonly options: ProblemOptions) {
    super(options.detail)
    this.name = 'Problem'
    this.status = problemTypes[options.type].status
  }

  /**
   * Returns the JSON body of the error response.
   * @param instance The requested path. It must not include the query string, which may contain a signature.
   * @param requestId The same ID as in `X-Request-Id` and in the log.
   */
  toBody(instance: string, requestId: string): object {
    const { type, detail, errors, violations, vendor, operationId, holdIds, mentions, roomIds } = this.options
    const { title, status } = problemTypes[type]
    return {
      type: `/problems/${type}`,
      title,
      status,
      detail,
      instance: toUriReference(instance),
      requestId,
      errors,
      violations,
      vendor,
      operationId,
      holdIds,
      mentions,
      roomIds,
    }
  }
}

/**
 * Creates a 400 problem for one field, parameter, or header.
 * @example throw invalidFieldProblem('limit', 'must be a whole number')
 */
export const invalidFieldProblem = (field: string, message: string, detail = `${field} ${message}.`): Problem =>
  new Problem({ type: 'invalid-request', detail, errors: { [field]: [message] } })
