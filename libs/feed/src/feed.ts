import type { Logger } from 'pino'
import type { EventStore, RecordedEvent } from '#store'
import { createBacklogCounter } from './backlog.js'
import { toCloudEvent } from './cloud-event.js'
import { createCursorResolver, type FeedLocation } from './cursor.js'
import { createEventCollectorFactory } from './event-collector.js'
import { readMatchingEventsAfter, type FeedFilter } from './filter.js'
import { readLatestEvents } from './latest-events.js'
import { createLogTail } from './log-tail.js'
import { readFeedPage, type FeedPage, type FeedPageOptions } from './page.js'
import { createSseStreamer, type SseStreamOptions } from './sse-stream.js'

interface FeedOptions {
  readonly store: EventStore
  /** Returns the service's public URL, without a trailing slash. It is the base of each event's `dataschema` URL. */
  readonly baseUrl?: () => string
  readonly logger?: Logger
  /** The name of a stream that receives events regularly. Their timestamps are used to find the log position for a given time. */
  readonly timeIndexStream?: string
  /** The interval between heartbeats on an idle event stream. Defaults to 15 s. */
  readonly heartbeatMs?: number
  /** The number of recent events to buffer for live readers. Defaults to 10,000. */
  readonly maxEntries?: number
}

/** Creates the feed, which serves the events of all rooms in recording order. It does not read the store until it is first used. */
export const createFeed = (options: FeedOptions) => {
  const { store, baseUrl = () => '', logger, heartbeatMs = 15_000, maxEntries = 10_000 } = options
  const shutdown = new AbortController()
  const cursors = createCursorResolver(store, options.timeIndexStream)
  const tail = createLogTail(store, cursors, maxEntries, logger, shutdown.signal)
  store.invalidation.subscribe(tail.reset)
  const createCollector = createEventCollectorFactory(store, cursors, baseUrl)
  const streamEvents = createSseStreamer(tail, createCollector, heartbeatMs)
  const withShutdown = (signal: AbortSignal): AbortSignal => AbortSignal.any([signal, shutdown.signal])
  return {
    /**
     * Resolves a cursor, `start`, or `now` to a location in the log.
     * @throws StoreUnavailableError
     */
    locate: cursors.locate,
    locateTime: cursors.locateTime,
    /** @throws StoreUnavailableError */
    readPage: (request: FeedPageOptions): Promise<FeedPage> =>
      readFeedPage(tail, createCollector, { ...request, signal: withShutdown(request.signal) }),
    /**
     * Returns a page with the newest matching events up to the location `end`. The next page starts after `end`.
     * @throws StoreUnavailableError
     */
    readLatestPage: async (end: FeedLocation, filter: FeedFilter, count: number): Promise<FeedPage> => {
      const events = await readLatestEvents(store, { filter, count, until: end.position, timeIndexStream: options.timeIndexStream })
      const encodeCursor = await cursors.getEncoder()
      return { events: events.map((event) => JSON.stringify(toCloudEvent(event, encodeCursor(event), baseUrl()))), place: end }
    },
    /**
     * Streams events in server-sent events format until the signal aborts or the feed stops.
     * @throws StoreUnavailableError
     */
    follow: (request: SseStreamOptions): AsyncIterable<Buffer> => streamEvents({ ...request, signal: withShutdown(request.signal) }),
    /**
     * Reads the matching events after a location, in their stored form.
     * @throws StoreUnavailableError
     */
    readEventsAfter: (place: Pick<FeedLocation, 'position'>, filter: FeedFilter): AsyncIterable<RecordedEvent> =>
      readMatchingEventsAfter(store, place, filter),
    /**
     * Returns a function that creates the cursor for any room event.
     * @throws StoreUnavailableError
     */
    getCursorEncoder: cursors.getEncoder,
    countBacklog: createBacklogCounter(store, tail),
    /** Ends all event streams and long polls. */
    stop: (): void => shutdown.abort(),
  }
}
export type Feed = ReturnType<typeof createFeed>
