interface BatchLimits<Item> {
  /** The maximum number of items in a batch. */
  readonly count: number
  /** The maximum total size of a batch. A larger item gets a batch of its own. */
  readonly size: number
  readonly sizeOf: (item: Item) => number
  /** Returns true if `item` may join `batch`, which ends with `last`. Defaults to always true. */
  readonly follows?: (item: Item, last: Item, batch: readonly Item[]) => boolean
}

export async function* groupIntoBatches<Item>(
  items: AsyncIterable<Item>,
  { count, size: maxSize, sizeOf, follows = () => true }: BatchLimits<Item>,
): AsyncGenerator<readonly Item[]> {
  let batch: Item[] = []
  let size = 0
  for await (const item of items) {
    const itemSize = sizeOf(item)
    if (batch.length > 0 && (batch.length === count || size + itemSize > maxSize || !follows(item, batch.at(-1)!, batch))) {
      yield batch
      batch = []
      size = 0
    }
    batch.push(item)
    size += itemSize
  }
  if (batch.length > 0) {
    yield batch
  }
}
