import { mapWithoutBlocking } from '#async'
import type { RecordedEvent } from '#store'
import { isAuditedStream } from '../leaf.js'
import { createEventMatcher, type EventQuery } from './event-query.js'
import type { EventIndexReader } from './event-tables.js'
import { leavesPerPage, readLeaves, type AuditedLog } from './read-leaves.js'

type EventIndex = EventIndexReader & { readonly positionOf: (eventId: string) => number | undefined }

export interface IndexedLog extends AuditedLog {
  /** Runs a query on the current index file, which a rebuild may replace at any time. */
  readonly read: <Result>(query: (index: EventIndex) => Result) => Result
}

export interface ReadEventsOptions {
  /** Returns only events after this position. Default: the start of the log. */
  readonly after?: bigint | undefined
  /** A hint that later events are not needed. The part of the log that is not indexed yet is scanned only up to this position. */
  readonly upTo?: bigint
  /** Called if the store has lost an event that the index lists as a match. */
  readonly onMissing?: () => void
}

/**
 * Yields the events that match any of the queries, in log order. The part of the log that is not indexed yet is scanned, so the result is
 * complete even during a rebuild.
 */
export async function* readMatchingEvents(
  log: IndexedLog,
  queries: readonly EventQuery[],
  options: ReadEventsOptions = {},
): AsyncGenerator<RecordedEvent> {
  const { store, streams, read } = log
  const matchers = queries.map(createEventMatcher)
  const isMatch = (event: RecordedEvent): boolean => matchers.some((matches) => matches(event))
  const index = read((current) => current)
  const end = read(() => index.lastPosition())
  const finders = await Promise.all(queries.map((query) => createPositionFinder(log, query, end)))

  let after = Number(options.after ?? -1)
  while (after < end && read((current) => current === index)) {
    const candidates = new Set(finders.flatMap((findAfter) => findAfter(after)))
    const positions = [...candidates].toSorted((a, b) => a - b).slice(0, leavesPerPage)
    const leaves = read(() => index.locate(positions))
    for await (const event of readLeaves(log, leaves, options.onMissing)) {
      // The event may have been rewritten since it was indexed.
      if (isMatch(event)) {
        yield event
      }
    }
    after = positions.length < leavesPerPage ? end : positions.at(-1)!
  }

  const { upTo = Infinity } = options
  for await (const event of after < upTo ? store.readAll({ after: BigInt(after), prefixes: streams }) : []) {
    if (event.position > upTo) {
      return
    }
    if (isAuditedStream(streams, event.stream) && isMatch(event)) {
      yield event
    }
  }
}

/** Creates a function that returns the next page of a query's positions, up to `end`. */
const createPositionFinder = async (
  { read }: IndexedLog,
  query: EventQuery,
  end: number,
): Promise<(after: number) => readonly number[]> => {
  if (!query.eventIds) {
    return (after) => read((index) => index.findPositions(query, after, end, leavesPerPage))
  }
  const positions = await mapWithoutBlocking([...new Set(query.eventIds)], (id) => read((index) => index.positionOf(id)) ?? Infinity)
  const indexedPositions = positions.filter((position) => position <= end).toSorted((a, b) => a - b)
  return (after) => indexedPositions.filter((position) => position > after).slice(0, leavesPerPage)
}
