import { toUriReference } from '../http/paths.js'
import { problemTypes, type ProblemType } from './problem-types.js'

export interface ProblemOptions {
  readonly type: ProblemType
  readonly detail: string
  /** Field → messages. */
  readonly errors?: Readonly<Record<string, readonly string[]>> | undefined
  readonly vendor?: { readonly errorCode?: number; readonly errorInfo?: string; readonly requestId?: string } | undefined
  readonly operationId?: string | undefined
  /** Seconds. */
  readonly retryAfter?: number | undefined
  readonly headers?: Readonly<Record<string, string>> | undefined
}

/**
 * An answer that is not the one hoped for, as RFC 9457 describes it. Thrown at the HTTP layer only.
 * @example throw new Problem({ type: 'not-found', detail: 'The ledger does not know that room.' })
 */
export class Problem extends Error {
  readonly status: number
  constructor(readonly options: ProblemOptions) {
    super(options.detail)
    this.name = 'Problem'
    this.status = problemTypes[options.type].status
  }

  /**
   * @param instance the path that was asked for, without its query: a query may hold a signature.
   * @param requestId as it stands in `X-Request-Id` and in the log.
   */
  toBody(instance: string, requestId: string): object {
    const { type, detail, errors, vendor, operationId } = this.options
    const { title, status } = problemTypes[type]
    return { type: `/problems/${type}`, title, status, detail, instance: toUriReference(instance), requestId, errors, vendor, operationId }
  }
}

/** 400 for one field, parameter or header. @example throw invalid('limit', 'must be a whole number') */
export const invalidFieldProblem = (field: string, message: string, detail = `${field} ${message}.`): Problem =>
  new Problem({ type: 'invalid-request', detail, errors: { [field]: [message] } })
