import pTimeout from 'p-timeout'

const customTimers = {
  setTimeout: ((callback: () => void, delayMs: number) => setTimeout(callback, delayMs).unref()) as typeof setTimeout,
  clearTimeout: ((timer: NodeJS.Timeout) => clearTimeout(timer)) as typeof clearTimeout,
}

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
  const expire = (): Fallback => {
    if (!options) {
      throw new Error(`Timed out after ${timeoutMs} ms.`)
    }
    return options.fallback
  }
  // A deadline that has passed still lets a finished task return its result.
  return pTimeout(Promise.resolve(task()), { milliseconds: Math.max(1, timeoutMs), fallback: expire, customTimers })
}
