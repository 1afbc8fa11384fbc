/** How long low-priority work may run before it must yield. */
const sliceMs = 0.5

let sliceStartedAt = -Infinity
let lastWaiter: Promise<void> = Promise.resolve()

const startNextSlice = async (): Promise<void> => {
  await new Promise((resolve) => setImmediate(resolve))
  sliceStartedAt = performance.now()
}

/**
 * Yields to the event loop if the current time slice is used up, and resolves immediately otherwise. Call it between the steps of
 * low-priority work, such as a query.
 *
 * All callers in a thread share one queue, and each iteration of the event loop starts only one slice. Urgent work, such as handling a
 * vendor callback, is therefore delayed by at most one slice per iteration, no matter how many queries are running.
 */
export const yieldIfBusy = async (): Promise<void> => {
  if (performance.now() - sliceStartedAt < sliceMs) {
    return
  }
  lastWaiter = lastWaiter.then(startNextSlice)
  await lastWaiter
}

/** How many items to process before checking whether it is time to yield to the event loop. */
const itemsPerStep = 20

/** Works like `Array.prototype.map`, but does not block the event loop if the list is long. */
export const mapWithoutBlocking = async <Item, Result>(
  items: readonly Item[],
  convert: (item: Item, index: number) => Result,
): Promise<Result[]> => {
  const results: Result[] = []
  for (const [index, item] of items.entries()) {
    results.push(convert(item, index))
    if (results.length % itemsPerStep === 0) {
      await yieldIfBusy()
    }
  }
  return results
}
