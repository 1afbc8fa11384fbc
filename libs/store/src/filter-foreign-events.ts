import type { EventLog, FollowOptions, LogBatch } from './event-store.js'
import type { RecordedEvent } from './event.js'
import { markForeignEvents } from './mark-foreign-events.js'
import { readMatchingFromLog } from './read-matching.js'
import { isForeignEvent, readOwnEvents } from './skip-foreign-events.js'

/**
 * Leaves out the events that other programs wrote to the ledger's streams, so that features can trust every event that they read. Foreign
 * events do not count toward a read's `limit`, and the other events keep their revisions. To append with an expected revision, use
 * `AggregateStore` or `appendPastForeignEvents`.
 *
 * @param findDefect Returns the reason why the event could not have come from the ledger, or undefined if the event is valid.
 */
export const filterForeignEvents = <Store extends EventLog>(
  store: Store,
  findDefect: (event: RecordedEvent) => string | undefined,
): Store => {
  const marked = markForeignEvents(store, findDefect)
  const isOwn = (event: RecordedEvent): boolean => findDefect(event) === undefined

  async function* followOwnEvents(options: FollowOptions): AsyncGenerator<LogBatch> {
    for await (const batch of marked.follow(options)) {
      yield { ...batch, events: batch.events.filter((event) => !isForeignEvent(event)) }
    }
  }

  const reads: Pick<EventLog, 'readStream' | 'readAll' | 'follow'> = {
    readStream: (stream, options = {}) =>
      options.includeForeign ? marked.readStream(stream, options) : readOwnEvents(store, stream, options, isOwn),
    readAll: (options = {}) =>
      options.includeForeign ? marked.readAll(options) : readMatchingFromLog((range) => store.readAll(range), options, isOwn),
    follow: (options = {}) => (options.includeForeign ? marked.follow(options) : followOwnEvents(options)),
  }
  return { ...marked, ...reads }
}

/** Returns a view whose reads include foreign events, with `foreign` set. Audit, migration, erasure, and diagnostics need every event. */
export const withForeignEvents = <Store extends EventLog>(store: Store): Store => {
  const reads: Pick<EventLog, 'readStream' | 'readAll' | 'follow'> = {
    readStream: (stream, options) => store.readStream(stream, { includeForeign: true, ...options }),
    readAll: (options) => store.readAll({ includeForeign: true, ...options }),
    follow: (options) => store.follow({ includeForeign: true, ...options }),
  }
  return { ...store, ...reads }
}
