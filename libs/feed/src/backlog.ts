import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import type { EventStore, RecordedEvent } from '#store'
import { roomEventTypes, perRoomStreamPrefixes } from '#room'
import type { FeedLocation } from './cursor.js'
import { readUnfilteredEventsAfter, type FeedFilter } from './filter.js'
import type { LogTail } from './log-tail.js'
import type { RingBuffer } from './ring-buffer.js'

/** The maximum number of pending events to count. A larger backlog is reported as "at least" this many events. */
const maxCounted = 10_000
/** How many events may still be scanned for each reader after the shared limits (`BacklogScanLimits`) have been reached. */
const minScanned = 100

/** Limits the total cost of counting pending events for all readers. If a limit is reached, the count is a lower bound (`isAtLeast`). */
export interface BacklogScanLimits {
  /** The maximum number of events to scan. */
  readonly events: number
  /** The time limit in milliseconds. It avoids adding load to a store that is already slow. */
  readonly ms: number
}

/** A feed reader's position in the log, and its event filter. */
interface FeedReader extends FeedFilter {
  readonly from: FeedLocation
}

export interface ConsumerBacklog {
  /** The number of pending events, up to 10,000. */
  readonly count: number
  /** True if there may be more pending events than `count`. */
  readonly isAtLeast: boolean
  /** When the oldest pending event was recorded. Undefined if no pending event was found. */
  readonly oldest: string | undefined
}

/** The count and the earliest event for one event type. */
interface Tally {
  readonly count: number
  readonly first: RecordedEvent
}

/**
 * Returns a function that counts the pending events of many feed readers in one pass. It starts with the reader nearest to the end of the
 * log, so the events between two readers' positions are scanned only once. It reads from the in-memory buffer of recent events where
 * possible, and from the store otherwise.
 */
export const createBacklogCounter = (store: EventStore, tail: LogTail) => {
  async function* readEventsAfter(buffer: RingBuffer, from: bigint, upTo: bigint, limit: number): AsyncGenerator<RecordedEvent> {
    let after = from
    if (buffer.covers(from)) {
      for (const { event } of buffer.after(from)) {
        yield event
        after = event.position
      }
    }
    // The newest events may not be in the buffer yet.
    if (after < upTo) {
      yield* store.readAll({ after, prefixes: perRoomStreamPrefixes, limit })
    }
  }

  /** Counts the pending events of a single-room reader. It reads only that room's stream, to avoid scanning other rooms' events. */
  const countInRoom = async (reader: FeedReader, maxScanned: number) => {
    const { from, types = roomEventTypes } = reader
    const limit = Math.min(maxScanned, maxCounted + 1)
    let scanned = 0
    let count = 0
    let oldest: string | undefined
    for await (const event of await readUnfilteredEventsAfter(store, from, reader, limit)) {
      scanned += 1
      if (!types.includes(event.type)) {
        continue
      }
      count += 1
      oldest ??= getRecordedAt(event)
    }
    return { scanned, backlog: { count: Math.min(count, maxCounted), isAtLeast: scanned >= limit, oldest } }
  }

  /** @throws StoreUnavailableError */
  return async (readers: readonly FeedReader[], { events, ms }: BacklogScanLimits): Promise<readonly ConsumerBacklog[]> => {
    if (readers.length === 0) {
      return []
    }
    const backlogs: ConsumerBacklog[] = []
    const deadline = performance.now() + ms
    let remainingBudget = events
    for (const [index, reader] of readers.entries()) {
      if (reader.roomId === undefined) {
        continue
      }
      const maxScanned = Math.max(performance.now() < deadline ? remainingBudget : 0, minScanned)
      const { scanned, backlog } = await countInRoom(reader, maxScanned)
      backlogs[index] = backlog
      remainingBudget -= scanned
    }

    const readersOfAllRooms = [...readers.entries()].filter(([, { roomId }]) => roomId === undefined)
    const nearestFirst = readersOfAllRooms.toSorted(([, a], [, b]) => Number(b.from.position - a.from.position))
    const buffer = await tail.getBuffer()
    const tallies = new Map<string, Tally>()
    let upTo = maxPosition
    let isExact = true
    for (const [index, { from, types = roomEventTypes }] of nearestFirst) {
      if (from.position < upTo) {
        const matchingTypes = new Set(types)
        let { count } = sumTallies(tallies, types)
        let scanned = 0
        for await (const event of readEventsAfter(buffer, from.position, upTo, Math.max(remainingBudget, minScanned))) {
          if (event.position > upTo) {
            break
          }
          addToTallies(tallies, event)
          count += Number(matchingTypes.has(event.type))
          scanned += 1
          remainingBudget -= 1
          const isOverBudget = scanned >= minScanned && (remainingBudget <= 0 || performance.now() >= deadline)
          if (count > maxCounted || isOverBudget) {
            isExact = false
            break
          }
        }
        upTo = from.position
        await yieldToEventLoop()
      }
      const { count, oldest } = sumTallies(tallies, types)
      backlogs[index] = { count: Math.min(count, maxCounted), isAtLeast: !isExact || count > maxCounted, oldest }
    }
    return backlogs
  }
}

/** An upper bound for every log position. */
const maxPosition = 2n ** 64n

const addToTallies = (tallies: Map<string, Tally>, event: RecordedEvent): void => {
  const { count, first } = tallies.get(event.type) ?? { count: 0, first: event }
  tallies.set(event.type, { count: count + 1, first: first.position < event.position ? first : event })
}

const sumTallies = (tallies: ReadonlyMap<string, Tally>, types: readonly string[]): Pick<ConsumerBacklog, 'count' | 'oldest'> => {
  const matching = types.flatMap((type) => tallies.get(type) ?? [])
  const [first] = matching.map((tally) => tally.first).toSorted((a, b) => Number(a.position - b.position))
  return { count: matching.reduce((total, { count }) => total + count, 0), oldest: first && getRecordedAt(first) }
}

const getRecordedAt = (event: RecordedEvent): string => String(event.metadata['recordedAt'])
