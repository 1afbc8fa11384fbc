import type { EventStore, RecordedEvent } from '#store'
import { createEventMatcher, getStreamPrefixes, getStreamsOfRoom, type FeedFilter } from './filter.js'

/** The backward search stops after scanning this many events. This limits the cost of a filter that has few matches. */
const maxScannedEvents = 50_000

export interface LatestEventsQuery {
  readonly filter: FeedFilter
  readonly count: number
  /** Events after this log position are ignored. */
  readonly until: bigint
  /**
   * A stream that is written to regularly. The log can only be read forward, so the positions of this stream's events are used as starting
   * points for reading recent events.
   */
  readonly timeIndexStream: string | undefined
}

/**
 * Returns the newest events that match the filter, in recording order.
 * @throws StoreUnavailableError
 */
export const readLatestEvents = (store: EventStore, query: LatestEventsQuery): Promise<readonly RecordedEvent[]> =>
  query.filter.roomId === undefined ? searchLog(store, query) : searchRoom(store, query.filter.roomId, query)

const searchRoom = async (store: EventStore, roomId: string, query: LatestEventsQuery): Promise<RecordedEvent[]> => {
  const matches = await Promise.all(getStreamsOfRoom(roomId, query.filter).map((stream) => searchStream(store, stream, query)))
  return matches
    .flat()
    .toSorted((a, b) => Number(a.position - b.position))
    .slice(-query.count)
}

const searchStream = async (store: EventStore, stream: string, { filter, count, until }: LatestEventsQuery): Promise<RecordedEvent[]> => {
  const isMatch = createEventMatcher(filter)
  const matches: RecordedEvent[] = []
  for await (const event of store.readStream(stream, { direction: 'backwards', limit: maxScannedEvents })) {
    if (event.position <= until && isMatch(event)) {
      matches.unshift(event)
    }
    if (matches.length === count) {
      break
    }
  }
  return matches
}

const searchLog = async (store: EventStore, { filter, count, until, timeIndexStream }: LatestEventsQuery): Promise<RecordedEvent[]> => {
  const isMatch = createEventMatcher(filter)
  let matches: RecordedEvent[] = []
  let segmentEnd = until
  let scanned = 0
  for await (const segmentStart of listStartingPoints(store, timeIndexStream)) {
    const segmentMatches: RecordedEvent[] = []
    for await (const event of store.readAll({ after: segmentStart, prefixes: getStreamPrefixes(filter) })) {
      if (event.position > segmentEnd) {
        break
      }
      scanned += 1
      if (isMatch(event) && segmentMatches.push(event) > count) {
        segmentMatches.shift()
      }
    }
    matches = [...segmentMatches, ...matches].slice(-count)
    if (matches.length === count || scanned >= maxScannedEvents) {
      break
    }
    segmentEnd = segmentStart < segmentEnd ? segmentStart : segmentEnd
  }
  return matches
}

/**
 * Yields positions from which to scan the log, starting near the end and going back twice as far each time. The last position is the start
 * of the log.
 */
async function* listStartingPoints(store: EventStore, timeIndexStream: string | undefined): AsyncGenerator<bigint> {
  if (timeIndexStream !== undefined) {
    let [marker] = await Array.fromAsync(store.readStream(timeIndexStream, { direction: 'backwards', limit: 1 }))
    for (let step = 1; marker; step *= 2) {
      yield marker.position
      const from: number = marker.revision - step
      const older = from < 0 ? [] : await Array.fromAsync(store.readStream(timeIndexStream, { direction: 'backwards', from, limit: 1 }))
      marker = older[0]
    }
  }
  yield -1n
}
