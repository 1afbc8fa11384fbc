/** The default concurrency. It equals the number of appends that the event store can commit in one transaction. */
const defaultConcurrency = 500

/**
 * Runs `task` for each item, at most `concurrency` at a time.
 *
 * @throws the error of a failed task, after all running tasks have finished
 */
export const forEachConcurrent = async <Item>(
  items: readonly Item[],
  task: (item: Item) => Promise<unknown>,
  concurrency = defaultConcurrency,
): Promise<void> => {
  // The workers share one iterator, so each item goes to exactly one of them.
  const remaining = items.values()
  const runWorker = async (): Promise<void> => {
    for (const item of remaining) {
      await task(item)
    }
  }
  const outcomes = await Promise.allSettled(Array.from({ length: Math.min(concurrency, items.length) }, runWorker))
  const failure = outcomes.find((outcome) => outcome.status === 'rejected')
  if (failure) {
    throw failure.reason
  }
}
