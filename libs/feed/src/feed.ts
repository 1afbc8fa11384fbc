import type { Logger } from 'pino'
import type { EventStore, RecordedEvent } from '#store'
import { createCollecting } from './collector.js'
import { createCursors, type Place } from './cursor.js'
import { eventsAfter, type FeedFilter } from './filter.js'
import { createFollowing, type FollowOptions } from './follow.js'
import { readPage, type Page, type PageOptions } from './page.js'
import { createTail } from './tail.js'
import { createWaitingCount } from './waiting.js'

interface FeedOptions {
  readonly store: EventStore
  /** Of the service, without a slash at the end: where events say that their schema is. */
  readonly address?: () => string
  readonly logger?: Logger
  /** A stream that is written to regularly, by which places are found by time. */
  readonly marks?: string
  /** Milliseconds between signs of life on a silent stream; default 15,000. */
  readonly heartbeatMs?: number
  /** Events that are held for live readers; default 10,000. */
  readonly maxEntries?: number
}

/** The events of all rooms in recorded order, out of a store; nothing is read before the first call. */
export const createFeed = (options: FeedOptions) => {
  const { store, address = () => '', logger, heartbeatMs = 15_000, maxEntries = 10_000 } = options
  const stopping = new AbortController()
  const cursors = createCursors(store, options.marks)
  const tail = createTail(store, cursors, maxEntries, logger, stopping.signal)
  const collect = createCollecting(store, cursors, address)
  const follow = createFollowing(tail, collect, heartbeatMs)
  const until = (signal: AbortSignal): AbortSignal => AbortSignal.any([signal, stopping.signal])
  return {
    /** Finds what a cursor, `start` or `now` names. @throws StoreUnavailable */
    locate: cursors.locate,
    since: cursors.since,
    /** @throws StoreUnavailable */
    page: (asked: PageOptions): Promise<Page> => readPage(tail, collect, { ...asked, signal: until(asked.signal) }),
    /** The text of an event stream, without end until the signal is given or the feed is stopped. @throws StoreUnavailable */
    follow: (asked: FollowOptions): AsyncIterable<Buffer> => follow({ ...asked, signal: until(asked.signal) }),
    /** Events after a place that pass the filter, as stored. @throws StoreUnavailable */
    after: (place: Pick<Place, 'position'>, filter: FeedFilter): AsyncIterable<RecordedEvent> => eventsAfter(store, place, filter),
    /** @returns gives the cursor of any event of a room. @throws StoreUnavailable */
    cursors: cursors.writer,
    /** Forgets the events that are held in memory, because they are others in the store now. */
    forget: tail.forget,
    waiting: createWaitingCount(store, tail),
    /** Ends all following and all waiting. */
    stop: (): void => stopping.abort(),
  }
}
export type Feed = ReturnType<typeof createFeed>
