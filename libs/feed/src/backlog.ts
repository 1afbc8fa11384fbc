import { setImmediate as nextRound } from 'node:timers/promises'
import type { EventStore, RecordedEvent } from '#store'
import { roomEventTypes, roomStreamPrefix } from '#room'
import type { FeedLocation } from './cursor.js'
import { readUnfilteredEventsAfter, type FeedFilter } from './filter.js'
import type { RingBuffer } from './ring-buffer.js'
import type { LogTail } from './log-tail.js'

/** Counted so far; beyond that there are "at least" so many. */
const maxCounted = 10_000
/** Events that are looked at for each, however little is left. */
const minLooked = 100

/** Limits the cost of counting for all readers together. A count that it cuts short is marked `isAtLeast`. */
export interface BacklogBudget {
  /** To look at. */
  readonly events: number
  /** Milliseconds; a store that is slow at the moment is not made slower. */
  readonly ms: number
}

/** A reader's place, and what it wants. */
interface Behind extends FeedFilter {
  readonly from: FeedLocation
}

export interface ConsumerBacklog {
  /** Events that wait, at most 10,000. */
  readonly count: number
  /** There may be more. */
  readonly isAtLeast: boolean
  /** When the first of them was recorded; undefined where none waits, or none was found. */
  readonly oldest: string | undefined
}

/** Of one type: how many, and the first. */
interface Tally {
  readonly count: number
  readonly first: RecordedEvent
}

/**
 * Counts what waits for readers of the feed, for all of them in one go: the nearest to the end comes first, and what lies
 * between two of them is looked at once. Out of the memory of live readers where that reaches, else out of the store.
 */
export const createBacklogCounter = (store: EventStore, tail: LogTail) => {
  async function* eventsAfter(ring: RingBuffer, from: bigint, upTo: bigint, limit: number): AsyncGenerator<RecordedEvent> {
    let after = from
    if (ring.covers(from)) {
      for (const { event } of ring.after(from)) {
        yield event
        after = event.position
      }
    }
    // The newest events may not be in memory yet.
    if (after < upTo) {
      yield* store.readAll({ after, prefixes: [roomStreamPrefix], limit })
    }
  }

  /** Counts by the room's own stream, so events of other rooms are not read. */
  const countInRoom = async (reader: Behind, max: number) => {
    const { from, types = roomEventTypes } = reader
    const limit = Math.min(max, maxCounted + 1)
    let looked = 0
    let count = 0
    let oldest: string | undefined
    for await (const event of await readUnfilteredEventsAfter(store, from, reader, limit)) {
      looked += 1
      if (!types.includes(event.type)) {
        continue
      }
      count += 1
      oldest ??= timeOf(event)
    }
    return { looked, waiting: { count: Math.min(count, maxCounted), isAtLeast: looked >= limit, oldest } }
  }

  /** @throws StoreUnavailable */
  return async (readers: readonly Behind[], { events, ms }: BacklogBudget): Promise<readonly ConsumerBacklog[]> => {
    if (readers.length === 0) {
      return []
    }
    const answers: ConsumerBacklog[] = []
    const deadline = performance.now() + ms
    let left = events
    for (const [index, reader] of readers.entries()) {
      if (reader.roomId === undefined) {
        continue
      }
      const { looked, waiting } = await countInRoom(reader, Math.max(performance.now() < deadline ? left : 0, minLooked))
      answers[index] = waiting
      left -= looked
    }
    const ofAllRooms = [...readers.entries()].filter(([, { roomId }]) => roomId === undefined)
    const nearestFirst = ofAllRooms.toSorted(([, a], [, b]) => Number(b.from.position - a.from.position))
    const ring = await tail.getBuffer()
    const tallies = new Map<string, Tally>()
    let upTo = beyondAll
    let whole = true
    for (const [index, { from, types = roomEventTypes }] of nearestFirst) {
      if (from.position < upTo) {
        const wanted = new Set(types)
        let { count } = sum(tallies, types)
        let looked = 0
        for await (const event of eventsAfter(ring, from.position, upTo, Math.max(left, minLooked))) {
          if (event.position > upTo) {
            break
          }
          tally(tallies, event)
          if (wanted.has(event.type)) {
            count += 1
          }
          looked += 1
          left -= 1
          const isSpent = looked >= minLooked && (left <= 0 || performance.now() >= deadline)
          whole &&= count <= maxCounted && !isSpent
          if (count > maxCounted || isSpent) {
            break
          }
        }
        upTo = from.position
        await nextRound()
      }
      const { count, oldest } = sum(tallies, types)
      answers[index] = { count: Math.min(count, maxCounted), isAtLeast: !whole || count > maxCounted, oldest }
    }
    return answers
  }
}

/** Greater than any position. */
const beyondAll = 2n ** 64n

const tally = (tallies: Map<string, Tally>, event: RecordedEvent): void => {
  const { count, first } = tallies.get(event.type) ?? { count: 0, first: event }
  tallies.set(event.type, { count: count + 1, first: first.position < event.position ? first : event })
}

const sum = (tallies: ReadonlyMap<string, Tally>, types: readonly string[]): Pick<ConsumerBacklog, 'count' | 'oldest'> => {
  const some = types.flatMap((type) => tallies.get(type) ?? [])
  const [first] = some.map((one) => one.first).toSorted((a, b) => Number(a.position - b.position))
  return { count: some.reduce((all, { count }) => all + count, 0), oldest: first && timeOf(first) }
}

const timeOf = (event: RecordedEvent): string => String(event.metadata['recordedAt'])
