import { StreamAccessDeniedError, type FollowOptions, type LogBatch, type RecordedEvent } from '#store'
import type { ServerStore } from './esdb-event-store.js'

/**
 * Confines a store to the streams whose names begin with `namePrefix`, such as `prod.`, and hides that prefix from its callers.
 *
 * `head` stays the end of the server's whole log. To find its own last event, an idle ledger would have to scan everything that other
 * applications have written since.
 */
export const withStreamPrefix = (store: ServerStore, namePrefix: string): ServerStore => {
  if (namePrefix === '') {
    return store
  }
  const addPrefix = (stream: string): string => namePrefix + stream
  const removePrefix = (stream: string): string => stream.slice(namePrefix.length)
  const toServerFilter = (prefixes: readonly string[] = ['']): readonly string[] => prefixes.map(addPrefix)
  const toLedgerEvent = (event: RecordedEvent): RecordedEvent => ({ ...event, stream: removePrefix(event.stream) })

  /** The message keeps the name on the server, which an administrator needs to correct the ACL. */
  const rethrow = (error: unknown): never => {
    if (error instanceof StreamAccessDeniedError) {
      throw new StreamAccessDeniedError(removePrefix(error.deniedStream), error.message, { cause: error.cause })
    }
    throw error
  }

  async function* toLedgerEvents(events: AsyncIterable<RecordedEvent>): AsyncGenerator<RecordedEvent> {
    try {
      for await (const event of events) {
        yield toLedgerEvent(event)
      }
    } catch (error) {
      rethrow(error)
    }
  }

  async function* follow(options: FollowOptions = {}): AsyncGenerator<LogBatch> {
    for await (const batch of store.follow({ ...options, prefixes: toServerFilter(options.prefixes) })) {
      const { events, deleted = [], reconfigured = [] } = batch
      yield {
        ...batch,
        events: events.map(toLedgerEvent),
        deleted: deleted.map(removePrefix),
        reconfigured: reconfigured.map(removePrefix),
      }
    }
  }

  return {
    ...store,
    // An empty name must stay invalid.
    append: (stream, events, expected) => store.append(stream && addPrefix(stream), events, expected).catch(rethrow),
    appendAfterGap: (stream, ...args) => store.appendAfterGap(addPrefix(stream), ...args).catch(rethrow),
    expireStream: (stream, maxAgeMs) => store.expireStream(addPrefix(stream), maxAgeMs).catch(rethrow),
    readStream: (stream, options) => toLedgerEvents(store.readStream(addPrefix(stream), options)),
    readAll: (options = {}) => toLedgerEvents(store.readAll({ ...options, prefixes: toServerFilter(options.prefixes) })),
    follow,
    last: async (prefixes) => {
      const event = await store.last(toServerFilter(prefixes))
      return event && toLedgerEvent(event)
    },
    readStreamsVersion: (streams) => store.readStreamsVersion(streams.map(addPrefix)),
    isDeleted: (stream) => store.isDeleted(addPrefix(stream)),
    inspectStream: (stream) => store.inspectStream(addPrefix(stream)),
    listConfiguredStreams: async (prefixes, options) =>
      (await store.listConfiguredStreams(toServerFilter(prefixes), options)).map(removePrefix),
  }
}
