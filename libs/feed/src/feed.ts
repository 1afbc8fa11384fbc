import type { Logger } from 'pino'
import type { EventStore, RecordedEvent } from '#store'
import { createCollectorFactory } from './event-collector.js'
import { createCursorResolver, type FeedLocation } from './cursor.js'
import { readMatchingEventsAfter, type FeedFilter } from './filter.js'
import { createSseStreamer, type SseStreamOptions } from './sse-stream.js'
import { readFeedPage, type FeedPage, type FeedPageOptions } from './page.js'
import { createLogTail } from './log-tail.js'
import { createBacklogCounter } from './backlog.js'

interface FeedOptions {
  readonly store: EventStore
  /** Of the service, without a slash at the end: where events say that their schema is. */
  readonly baseUrl?: () => string
  readonly logger?: Logger
  /** A stream that is written to regularly, by which places are found by time. */
  readonly timeIndexStream?: string
  /** Milliseconds between signs of life on a silent stream; default 15,000. */
  readonly heartbeatMs?: number
  /** Events that are held for live readers; default 10,000. */
  readonly maxEntries?: number
}

/** The events of all rooms in recorded order, out of a store; nothing is read before the first call. */
export const createFeed = (options: FeedOptions) => {
  const { store, baseUrl: address = () => '', logger, heartbeatMs = 15_000, maxEntries = 10_000 } = options
  const stopping = new AbortController()
  const cursors = createCursorResolver(store, options.timeIndexStream)
  const tail = createLogTail(store, cursors, maxEntries, logger, stopping.signal)
  const collect = createCollectorFactory(store, cursors, address)
  const follow = createSseStreamer(tail, collect, heartbeatMs)
  const until = (signal: AbortSignal): AbortSignal => AbortSignal.any([signal, stopping.signal])
  return {
    /** Finds what a cursor, `start` or `now` names. @throws StoreUnavailable */
    locate: cursors.locate,
    locateTime: cursors.locateTime,
    /** @throws StoreUnavailable */
    readPage: (asked: FeedPageOptions): Promise<FeedPage> => readFeedPage(tail, collect, { ...asked, signal: until(asked.signal) }),
    /** The text of an event stream, without end until the signal is given or the feed is stopped. @throws StoreUnavailable */
    follow: (asked: SseStreamOptions): AsyncIterable<Buffer> => follow({ ...asked, signal: until(asked.signal) }),
    /** Events after a place that pass the filter, as stored. @throws StoreUnavailable */
    readEventsAfter: (place: Pick<FeedLocation, 'position'>, filter: FeedFilter): AsyncIterable<RecordedEvent> =>
      readMatchingEventsAfter(store, place, filter),
    /** @returns gives the cursor of any event of a room. @throws StoreUnavailable */
    getCursorEncoder: cursors.getEncoder,
    /** Forgets the events that are held in memory, because they are others in the store now. */
    clearCache: tail.reset,
    countBacklog: createBacklogCounter(store, tail),
    /** Ends all following and all waiting. */
    stop: (): void => stopping.abort(),
  }
}
export type Feed = ReturnType<typeof createFeed>
