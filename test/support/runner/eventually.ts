/**
 * Polls until the result satisfies the predicate. After two minutes, it throws an error that includes the last result.
 * The interval is a tenth of the elapsed time (10 to 250 ms), because polling competes for CPU with the awaited work.
 */
export const eventually = async <T>(poll: () => T | Promise<T>, predicate: (result: T) => boolean = Boolean): Promise<T> => {
  const startedAt = performance.now()
  for (;;) {
    const result = await poll()
    if (predicate(result)) {
      return result
    }
    const elapsedMs = performance.now() - startedAt
    if (elapsedMs > 120_000) {
      throw new Error(`The condition was not met within two minutes. Last result: ${JSON.stringify(result)}`)
    }
    await new Promise((resolve) => setTimeout(resolve, Math.min(Math.max(10, elapsedMs / 10), 250)))
  }
}
