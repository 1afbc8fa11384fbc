interface BatchLimits<Item> {
  /** Items, and the sum of their sizes. One item may be larger. */
  readonly count: number
  readonly size: number
  readonly sizeOf: (item: Item) => number
  /** True if an item may follow the last one of a batch. Default: always. */
  readonly follows?: (item: Item, last: Item) => boolean
}

export async function* groupIntoBatches<Item>(
  items: AsyncIterable<Item>,
  { count, size: max, sizeOf, follows = () => true }: BatchLimits<Item>,
): AsyncGenerator<readonly Item[]> {
  let batch: Item[] = []
  let size = 0
  for await (const item of items) {
    const added = sizeOf(item)
    if (batch.length > 0 && (batch.length === count || size + added > max || !follows(item, batch.at(-1)!))) {
      yield batch
      batch = []
      size = 0
    }
    batch.push(item)
    size += added
  }
  if (batch.length > 0) {
    yield batch
  }
}
