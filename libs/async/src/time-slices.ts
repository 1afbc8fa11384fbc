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
  // The slice outlives a test's fake clock, so its start can lie in the future.
  if (Math.abs(performance.now() - sliceStartedAt) < sliceMs) {
    return
  }
  lastWaiter = lastWaiter.then(startNextSlice)
  await lastWaiter
}

/** How many items to process before checking whether it is time to yield to the event loop. */
const itemsPerStep = 20

/** Calls `visit` for each item, but does not block the event loop if there are many items. */
export const forEachWithoutBlocking = async <Item>(items: Iterable<Item>, visit: (item: Item, index: number) => void): Promise<void> => {
  let index = 0
  for (const item of items) {
    visit(item, index)
    index += 1
    if (index % itemsPerStep === 0) {
      await yieldIfBusy()
    }
  }
}

/** Works like `Array.prototype.map`, but does not block the event loop if there are many items. */
export const mapWithoutBlocking = async <Item, Result>(
  items: Iterable<Item>,
  convert: (item: Item, index: number) => Result,
): Promise<Result[]> => {
  const results: Result[] = []
  await forEachWithoutBlocking(items, (item, index) => results.push(convert(item, index)))
  return results
}
