import { realpathSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { BroadcastChannel } from 'node:worker_threads'
import { createLogGrowthSignal, StoreUnavailable, type EventLog } from '#store'
import { acquireFileSwapLock } from '#store/sqlite-file'
import { createSqliteLogReader, guardLogReader, type LogPage, type SqliteLogReader } from './read-log.js'
import { createPagedEventLog } from './read-pages.js'

/** Pages that are held for others who follow in step. */
const pagesHeld = 4

/** The thread that writes has rewritten events, or has put another file in the place of the one that the others have open. */
export const eventsRewrittenMessage = { rewritten: true } as const

/**
 * Between the threads of this process that have the same file open: the one that writes says that there is something new in it, with
 * `null`, or `rewritten`; one that reads says in words what damage it has found.
 */
export const openCommitChannel = (path: string): BroadcastChannel => {
  const channel = new BroadcastChannel(`room-ledger commits ${path}`)
  channel.unref()
  return channel
}

/** Opens the log of a store that another thread of this process has open, to read it beside that thread. @throws StoreUnavailable */
export const openSqliteEventLog = (path: string): EventLog => {
  const closing = new AbortController()
  const growth = createLogGrowthSignal()
  const commits = openCommitChannel(realpathSync(path))
  const open = () => {
    using _ = acquireFileSwapLock()
    const db = new DatabaseSync(path, { readOnly: true, timeout: 2_000 })
    return { db, reader: sharePages(createSqliteLogReader(db)) }
  }
  let opened = open()
  commits.addEventListener('message', (event) => {
    const { data } = event as unknown as { readonly data: typeof eventsRewrittenMessage | string | null }
    if (typeof data === 'object' && data?.rewritten) {
      opened.db.close()
      opened = open()
    }
    growth.notify()
  })
  const damaged = ({ message }: Error): void => commits.postMessage(message)
  const assertOpen = () => {
    if (closing.signal.aborted) {
      throw new StoreUnavailable('SQLite store: it was closed')
    }
  }
  return {
    ...createPagedEventLog(
      guardLogReader(() => opened.reader, assertOpen, damaged),
      growth,
      closing.signal,
    ),
    close: async () => {
      if (closing.signal.aborted) {
        return
      }
      closing.abort()
      commits.close()
      opened.db.close()
    },
  }
}

/** Several that follow the log in step have each page read and parsed once. */
const sharePages = (reader: SqliteLogReader): SqliteLogReader => {
  const held = new Map<number, LogPage>()
  const pageAfter = (after: number, end: number): LogPage => {
    const known = held.get(after)
    if (known) {
      return known
    }
    const page = reader.logPage(after, end, undefined, Number.MAX_SAFE_INTEGER)
    held.set(after, page)
    if (held.size > pagesHeld) {
      held.delete(held.keys().next().value!)
    }
    return page
  }
  return {
    ...reader,
    logPage: (after, end, prefixes, limit) => {
      const { events, position } = pageAfter(after, end)
      const wanted = prefixes ? events.filter(({ stream }) => prefixes.some((prefix) => stream.startsWith(prefix))) : events
      // One that is cut ends with its last event.
      return wanted.length <= limit ? { events: wanted, position } : reader.logPage(after, end, prefixes, limit)
    },
  }
}
