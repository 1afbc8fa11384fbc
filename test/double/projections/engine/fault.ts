/** An error caused by a projection's source, not by the environment. It stops the projection until it is enabled again. */
export class ProjectionFault extends Error {
  override readonly name = 'ProjectionFault'
}

/** Returns the message of a value that a projection threw. `instanceof Error` does not work on errors from another realm. */
export const getErrorMessage = (thrown: unknown): string => {
  if (typeof thrown !== 'object' || thrown === null) {
    return String(thrown)
  }
  const { name, message } = thrown as { name?: unknown; message?: unknown }
  return typeof message === 'string' ? (typeof name === 'string' && name !== 'Error' ? `${name}: ${message}` : message) : String(thrown)
}
