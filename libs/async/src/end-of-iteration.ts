let iterationEnd: Promise<void> | undefined

/**
 * Resolves when the event loop has handled the input that is ready. All callers resume together, in order, and then advance one `await` at
 * a time. With a `setImmediate` each, one caller would run all of its steps before the next began.
 */
export const waitForEndOfIteration = (): Promise<void> =>
  (iterationEnd ??= new Promise<void>((resolve) => setImmediate(resolve)).finally(() => {
    iterationEnd = undefined
  }))
