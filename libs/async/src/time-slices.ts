/** How long low-priority work may run before it must yield. */
const sliceMs = 0.5

let sliceStartedAt = -Infinity
let lastWaiter: Promise<void> = Promise.resolve()

const startNextSlice = async (): Promise<void> => {
  await new Promise((resolve) => setImmediate(resolve))
  sliceStartedAt = performance.now()
}

/**
 * Call this between the steps of low-priority work, such as a query. It resolves at once while the current time slice lasts, and
 * otherwise waits for a new slice.
 *
 * All callers in a thread share one queue, and each iteration of the event loop starts only one slice. Other work, such as a callback,
 * therefore waits for at most one slice at each step, however many queries are in flight.
 */
export const yieldIfBusy = async (): Promise<void> => {
  if (performance.now() - sliceStartedAt < sliceMs) {
    return
  }
  lastWaiter = lastWaiter.then(startNextSlice)
  await lastWaiter
}

/** The number of items between two checks of the time slice. */
const itemsPerStep = 20

/** Works like `Array.prototype.map`, but does not block the event loop if the list is long. */
export const mapInSlices = async <Item, Result>(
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
