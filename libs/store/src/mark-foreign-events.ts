import type { EventLog, LogBatch } from './event-store.js'
import type { RecordedEvent } from './event.js'

/**
 * Validates every event that is read from a store, and sets `foreign` on the invalid ones. Invalid events are not dropped, because they
 * still occupy a revision in their stream and must be covered by the audit log.
 *
 * @param findDefect Returns the reason why the event could not have come from the ledger, or undefined if the event is valid.
 */
export const markForeignEvents = <Store extends EventLog>(
  store: Store,
  findDefect: (event: RecordedEvent) => string | undefined,
): Store => {
  const mark = (event: RecordedEvent): RecordedEvent => {
    const foreign = findDefect(event)
    return foreign === undefined ? event : { ...event, foreign }
  }
  const markBatch = (batch: LogBatch): LogBatch => ({ ...batch, events: batch.events.map(mark) })
  const reads: Pick<EventLog, 'readStream' | 'readAll' | 'follow' | 'last'> = {
    readStream: (stream, options) => mapAsync(store.readStream(stream, options), mark),
    readAll: (options) => mapAsync(store.readAll(options), mark),
    follow: (options) => mapAsync(store.follow(options), markBatch),
    last: async (prefixes) => {
      const event = await store.last(prefixes)
      return event && mark(event)
    },
  }
  return { ...store, ...reads }
}

async function* mapAsync<Item>(items: AsyncIterable<Item>, transform: (item: Item) => Item): AsyncGenerator<Item> {
  for await (const item of items) {
    yield transform(item)
  }
}
