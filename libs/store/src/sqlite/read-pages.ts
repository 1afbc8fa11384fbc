import { setImmediate as nextRound } from 'node:timers/promises'
import { followLog, type EventLog, type LogGrowthSignal, type ReadAllOptions, type ReadStreamOptions, type RecordedEvent } from '#store'
import type { SqliteLogReader } from './read-log.js'

/**
 * What the port lets read, page by page: between two of them the process gets to its other work.
 * @param closing ends whatever follows the log
 */
export const createPagedEventLog = (reader: SqliteLogReader, growth: LogGrowthSignal, closing: AbortSignal): Omit<EventLog, 'close'> => ({
  engine: 'sqlite',
  readStream: (stream, options = {}) => readStreamPages(reader, stream, options),
  readAll: (options = {}) => readLogPages(reader, options),
  follow: ({ after, prefixes, signal } = {}) => {
    const read = (behind: bigint) => {
      const end = reader.head()
      const page =
        behind < end ? reader.logPage(Number(behind), end, prefixes, Number.MAX_SAFE_INTEGER) : { events: [], position: Number(behind) }
      return { events: page.events, position: BigInt(page.position), caughtUp: page.position >= end }
    }
    return followLog({ read, growth, signal: signal ? AbortSignal.any([signal, closing]) : closing }, after)
  },
  wakeFollowers: growth.notify,
  head: async () => BigInt(reader.head()),
  last: async (prefixes) => reader.lastOf(prefixes),
  hasEvent: reader.holds,
})

async function* readStreamPages(reader: SqliteLogReader, stream: string, options: ReadStreamOptions): AsyncGenerator<RecordedEvent> {
  const { direction = 'forwards', from, limit = Number.MAX_SAFE_INTEGER } = options
  const step = direction === 'forwards' ? 1 : -1
  let next = from ?? (step > 0 ? 0 : Number.MAX_SAFE_INTEGER)
  let left = limit
  while (left > 0) {
    const { events, more } = reader.streamPage(stream, direction, next, left)
    yield* events
    if (!more) {
      return
    }
    left -= events.length
    next = events.at(-1)!.revision + step
    await nextRound()
  }
}

async function* readLogPages(reader: SqliteLogReader, options: ReadAllOptions): AsyncGenerator<RecordedEvent> {
  const { after = -1n, prefixes, limit = Number.MAX_SAFE_INTEGER } = options
  const end = reader.head()
  let position = Number(after)
  let left = limit
  while (left > 0 && position < end) {
    const page = reader.logPage(position, end, prefixes, left)
    yield* page.events
    left -= page.events.length
    position = page.position
    if (left > 0 && position < end) {
      await nextRound()
    }
  }
}
