/**
 * Marks an error whose message may name an erased account, for example in a stream name. The logger then omits the message, and keeps the
 * error's type, code, and stack frames.
 * @returns The same error. A thrown value that is not an error is wrapped in one.
 */
export const markErrorAsSensitive = (thrown: unknown): Error => {
  const error = thrown instanceof Error ? thrown : new Error(String(thrown))
  return Object.defineProperty(error, 'mayContainPersonalData', { value: true })
}
