/**
 * Runs a task and stops waiting for it after `timeoutMs`. The task itself is not canceled, and the timer does not keep the process alive.
 *
 * @param options.fallback The result if the task does not finish in time. It does not replace an error of the task.
 * @throws if the task does not finish in time and there is no fallback
 */
export const withTimeout = async <Result, const Fallback = never>(
  timeoutMs: number,
  task: () => Result | Promise<Result>,
  options?: { readonly fallback: Fallback },
): Promise<Result | NoInfer<Fallback>> => {
  const result = task()
  const timeout = Promise.withResolvers<Fallback>()
  const expire = (): void => (options ? timeout.resolve(options.fallback) : timeout.reject(new Error(`Timed out after ${timeoutMs} ms.`)))
  const timer = setTimeout(expire, timeoutMs).unref()
  try {
    return await Promise.race([result, timeout.promise])
  } finally {
    clearTimeout(timer)
  }
}
