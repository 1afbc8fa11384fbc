import type { EventLog, RawEventLog } from '../port/event-store.js'
import type { RecordedEvent } from '../port/event.js'
import { readMatchingFromLog, readMatchingFromStream } from './read-matching.js'

/**
 * Leaves out the events that other programs wrote to the ledger's streams, so that features can trust every event that they read. Foreign
 * events do not count toward a read's `limit`, and the other events keep their revisions. To append with an expected revision, use
 * `AggregateStore` or `appendPastForeignEvents`.
 *
 * @param findDefect Returns the reason why the event could not have come from the ledger, or undefined if the event is valid.
 */
export const filterForeignEvents = <Store extends RawEventLog>(
  store: Store,
  findDefect: (event: RecordedEvent) => string | undefined,
): Omit<Store, 'raw'> & EventLog => {
  const isOwn = (event: RecordedEvent): boolean => findDefect(event) === undefined
  const mark = (event: RecordedEvent): RecordedEvent => {
    const foreign = findDefect(event)
    return foreign === undefined ? event : { ...event, foreign }
  }

  const raw: RawEventLog = {
    ...store,
    readStream: (stream, options) => mapAsync(store.readStream(stream, options), mark),
    readAll: (options) => mapAsync(store.readAll(options), mark),
    follow: (options) => mapAsync(store.follow(options), (batch) => ({ ...batch, events: batch.events.map(mark) })),
    last: async (prefixes) => {
      const event = await store.last(prefixes)
      return event && mark(event)
    },
  }
  const filtered: EventLog = {
    ...raw,
    raw,
    readStream: (stream, options = {}) => readMatchingFromStream(store, stream, options, isOwn),
    readAll: (options = {}) => readMatchingFromLog((range) => store.readAll(range), options, isOwn),
    follow: (options) => mapAsync(store.follow(options), (batch) => ({ ...batch, events: batch.events.filter(isOwn) })),
  }
  return { ...store, ...filtered }
}

async function* mapAsync<Item>(items: AsyncIterable<Item>, transform: (item: Item) => Item): AsyncGenerator<Item> {
  for await (const item of items) {
    yield transform(item)
  }
}
