/**
 * Marks an error whose message may contain an erased account ID, for example in a stream name. The logger then omits the message, and logs
 * only the error's type, code, and stack frames.
 *
 * @returns The same error. If the thrown value is not an `Error`, it is wrapped in a new `Error`.
 */
export const markErrorAsSensitive = (thrown: unknown): Error => {
  const error = thrown instanceof Error ? thrown : new Error(String(thrown))
  return Object.defineProperty(error, 'mayContainPersonalData', { value: true })
}
