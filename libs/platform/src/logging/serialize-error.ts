interface SerializedError {
  readonly type: string
  readonly message?: string | undefined
  readonly stack?: string | undefined
  readonly code?: string | number | undefined
  readonly cause?: SerializedError | undefined
}

/** An `Error`, or an error that the worker thread has already serialized. */
type LoggedError = Partial<Omit<SerializedError, 'cause'>> & {
  readonly cause?: unknown
  /** Set by `markErrorAsSensitive`. If true, the error's message is not logged. */
  readonly mayContainPersonalData?: boolean
}

/** The maximum number of nested causes to log. The limit also guards against circular references. */
const maxCauses = 3

/** Returns the stack frames without the error message, which comes first and can span several lines. */
const getStackFrames = ({ stack, message }: LoggedError): string | undefined => {
  if (typeof stack !== 'string') {
    return undefined
  }
  const lines = (message ? stack.replace(message, '') : stack).split('\n')
  return lines.filter((line) => line.startsWith('    at ')).join('\n')
}

const serializeWithoutMessage = (error: LoggedError, depth: number): SerializedError => {
  const { code, cause } = error
  const hasCause = typeof cause === 'object' && cause !== null && depth < maxCauses
  return {
    type: error instanceof Error ? error.constructor.name : (error.type ?? 'Object'),
    stack: getStackFrames(error),
    code: typeof code === 'string' || typeof code === 'number' ? code : undefined,
    cause: hasCause ? serializeWithoutMessage(cause, depth + 1) : undefined,
  }
}

/**
 * Keeps only the type, message, stack, and code of an error, because libraries attach whole requests to their errors. The messages of
 * nested causes are dropped too, because they usually come from a driver or parser that quotes its input.
 */
export const serializeError = (thrown: unknown): SerializedError => {
  if (typeof thrown !== 'object' || thrown === null) {
    return { type: typeof thrown, message: String(thrown) }
  }
  const error: LoggedError = thrown
  const serialized = serializeWithoutMessage(error, 0)
  if (error.mayContainPersonalData) {
    return { ...serialized, message: `${serialized.type} (message omitted because it may contain personal data)` }
  }
  return { ...serialized, message: error.message, stack: error.stack }
}
