import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { yieldIfBusy } from '#async'
import {
  createLocalLogMembers,
  followLog,
  CacheInvalidation,
  type RawEventLog,
  type LogBatch,
  type LogGrowthSignal,
  type ReadAllOptions,
  type ReadStreamOptions,
  type RecordedEvent,
} from '#store'
import type { SqliteLogReader } from './read-log.js'

/**
 * Implements the read methods of `EventLog`. They read one page at a time and yield to the event loop between pages.
 *
 * @param closing Ends all subscriptions when it aborts.
 */
export const createPagedEventLog = (reader: SqliteLogReader, growth: LogGrowthSignal, closing: AbortSignal): Omit<RawEventLog, 'close'> => {
  const reads: Pick<RawEventLog, 'readStream' | 'readAll' | 'follow' | 'wakeFollowers' | 'head' | 'last'> = {
    readStream: (stream, options = {}) => readStreamPages(reader, stream, options),
    readAll: (options = {}) => readLogPages(reader, options),
    follow: ({ after, prefixes, signal } = {}) => {
      const read = (position: bigint): LogBatch => {
        const end = reader.head()
        if (position >= end) {
          return { events: [], position, caughtUp: true }
        }
        const page = reader.logPage(Number(position), end, prefixes, Number.MAX_SAFE_INTEGER)
        return { events: page.events, position: BigInt(page.position), caughtUp: page.position >= end }
      }
      return followLog({ read, growth, signal: signal ? AbortSignal.any([signal, closing]) : closing }, after)
    },
    wakeFollowers: growth.notify,
    head: async () => BigInt(reader.head()),
    last: async (prefixes) => reader.lastEvent(prefixes),
  }
  return { engine: 'sqlite', invalidation: new CacheInvalidation(), ...reads, ...createLocalLogMembers(reads) }
}

async function* readStreamPages(reader: SqliteLogReader, stream: string, options: ReadStreamOptions): AsyncGenerator<RecordedEvent> {
  const { direction = 'forwards', from, limit = Number.MAX_SAFE_INTEGER, neededRevisions } = options
  const step = direction === 'forwards' ? 1 : -1
  let nextRevision = from ?? (step > 0 ? 0 : Number.MAX_SAFE_INTEGER)
  let remaining = limit
  while (remaining > 0) {
    const { events, more } = neededRevisions
      ? reader.revisionsPage(
          stream,
          neededRevisions.filter((revision) => revision >= nextRevision),
        )
      : reader.streamPage(stream, direction, nextRevision, remaining)
    yield* events
    remaining -= events.length
    if (!more || remaining <= 0) {
      return
    }
    nextRevision = events.at(-1)!.revision + step
    // Concurrent reads take turns. Otherwise, many long streams together would block the event loop.
    await yieldIfBusy()
  }
}

async function* readLogPages(reader: SqliteLogReader, options: ReadAllOptions): AsyncGenerator<RecordedEvent> {
  const { after = -1n, prefixes, limit = Number.MAX_SAFE_INTEGER } = options
  const end = reader.head()
  let position = Number(after)
  let remaining = limit
  while (remaining > 0 && position < end) {
    const page = reader.logPage(position, end, prefixes, remaining)
    yield* page.events
    remaining -= page.events.length
    position = page.position
    if (remaining > 0 && position < end) {
      await yieldToEventLoop()
    }
  }
}
