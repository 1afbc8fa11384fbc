import { KeyedMutex } from './keyed-mutex.js'

interface Batch<Item, Result> {
  readonly items: Item[]
  results?: Promise<readonly Result[]>
}

/**
 * Groups calls with the same key into batches, for example so that many writers to one stream can share an append. If no batch is running
 * for an item's key, the item is processed immediately. Otherwise, it joins the next batch.
 *
 * @param processBatch Receives the items in arrival order and returns one result for each. If it fails, every call in the batch fails.
 * @returns a function that submits one item and resolves to that item's result
 */
export const createKeyedBatcher = <Item, Result>(
  processBatch: (key: string, items: readonly Item[]) => Promise<readonly Result[]>,
): ((key: string, item: Item) => Promise<Result>) => {
  const mutex = new KeyedMutex()
  const waitingBatches = new Map<string, Batch<Item, Result>>()

  return async (key, item) => {
    const batch = waitingBatches.get(key) ?? { items: [] }
    const index = batch.items.push(item) - 1
    if (index === 0) {
      waitingBatches.set(key, batch)
      batch.results = mutex.runExclusive(key, () => {
        waitingBatches.delete(key)
        return processBatch(key, batch.items)
      })
    }
    const results = await batch.results!
    return results[index]!
  }
}
