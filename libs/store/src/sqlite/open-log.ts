import { realpathSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { BroadcastChannel } from 'node:worker_threads'
import { createLogGrowthSignal, StoreUnavailableError, type RawEventLog } from '#store'
import { acquireFileSwapLock } from '#store/sqlite-file'
import { createSqliteLogReader, wrapReaderWithErrorHandling, type LogPage, type SqliteLogReader } from './read-log.js'
import { createPagedEventLog } from './read-pages.js'
import { assertStoreNotSplit } from './split-store.js'

/** The number of recent log pages to cache, so that subscribers at the same position can share a read. */
const maxCachedPages = 4

/** Tells reader threads to reopen the file, because the writer has rewritten events or replaced the file. */
export const eventsRewrittenMessage = { rewritten: true } as const

/**
 * Opens the channel between the threads that have the same file open. The writer posts `null` after commits, and `eventsRewrittenMessage`
 * after a rewrite. A reader that finds corruption posts a string that describes it.
 */
export const openCommitChannel = (path: string): BroadcastChannel => {
  const channel = new BroadcastChannel(`room-ledger commits ${path}`)
  channel.unref()
  return channel
}

/**
 * Opens a read-only view of a store that another thread of this process writes to.
 *
 * @throws StoreUnavailableError or UnusableStoreFileError
 */
export const openSqliteEventLog = (path: string): RawEventLog => {
  assertStoreNotSplit(realpathSync(path))
  const closing = new AbortController()
  const growth = createLogGrowthSignal()
  const commitChannel = openCommitChannel(realpathSync(path))
  const connect = (): { db: DatabaseSync; reader: SqliteLogReader } => {
    using _ = acquireFileSwapLock()
    const db = new DatabaseSync(path, { readOnly: true, timeout: 2_000 })
    return { db, reader: withPageCache(createSqliteLogReader(db)) }
  }
  let connection = connect()
  const reconnect = (): void => {
    connection.db.close()
    connection = connect()
  }
  commitChannel.addEventListener('message', (event) => {
    const { data } = event as unknown as { readonly data: typeof eventsRewrittenMessage | string | null }
    if (typeof data === 'object' && data?.rewritten) {
      reconnect()
    }
    growth.notify()
  })
  const reportCorruption = ({ message }: Error): void => commitChannel.postMessage(message)
  const assertOpen = (): void => {
    if (closing.signal.aborted) {
      throw new StoreUnavailableError('SQLite store: the store is closed')
    }
  }
  const reader = wrapReaderWithErrorHandling(() => connection.reader, assertOpen, reportCorruption, reconnect)
  return {
    ...createPagedEventLog(reader, growth, closing.signal),
    close: async () => {
      if (closing.signal.aborted) {
        return
      }
      closing.abort()
      commitChannel.close()
      connection.db.close()
    },
  }
}

/** Caches recent log pages, so that a page is read and parsed only once for all subscribers at the same position. */
const withPageCache = (reader: SqliteLogReader): SqliteLogReader => {
  const pagesByStart = new Map<number, LogPage>()
  const getPageAfter = (after: number, end: number): LogPage => {
    const cached = pagesByStart.get(after)
    if (cached) {
      return cached
    }
    const page = reader.logPage(after, end, undefined, Number.MAX_SAFE_INTEGER)
    pagesByStart.set(after, page)
    if (pagesByStart.size > maxCachedPages) {
      pagesByStart.delete(pagesByStart.keys().next().value!)
    }
    return page
  }
  return {
    ...reader,
    logPage: (after, end, prefixes, limit) => {
      // A read with a limit looks up specific events. It needs no whole page, and must see a rewrite that was committed a moment ago.
      if (limit < Number.MAX_SAFE_INTEGER) {
        return reader.logPage(after, end, prefixes, limit)
      }
      const { events, position } = getPageAfter(after, end)
      const matching = prefixes ? events.filter(({ stream }) => prefixes.some((prefix) => stream.startsWith(prefix))) : events
      return { events: matching, position }
    },
  }
}
