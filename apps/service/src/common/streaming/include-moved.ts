/**
 * An item that changes during a download can move to another page. This yields each item once, and the missed ones last.
 * @param readChanged Returns the items that have changed since the download began.
 */
export async function* includeMoved<Item>(
  items: AsyncIterable<Item>,
  readChanged: () => AsyncIterable<Item> | Promise<AsyncIterable<Item>>,
  getKey: (item: Item) => string,
): AsyncGenerator<Item> {
  const seenKeys = new Set<string>()
  for (const read of [() => items, readChanged]) {
    for await (const item of await read()) {
      const key = getKey(item)
      if (!seenKeys.has(key)) {
        seenKeys.add(key)
        yield item
      }
    }
  }
}
