import { BACKWARDS, END, type ResolvedEvent } from '@eventstore/db-client'
import type { RecordedEvent } from '#store'
import type { EsdbConnection } from '../client/connection.js'
import { iterateStreamingCall } from '../client/iterate-call.js'
import { createProjectionAdminClient } from '../client/projection-admin-client.js'
import { fetchCategoryProgress, type CategoryProgress } from '../client/system-projections.js'
import { readLogRange } from './read-range.js'
import { toRecordedEvent } from './recorded-event.js'
import { withRetry } from '../client/retry.js'

/** How long a read waits for the server's next message. */
const idleTimeoutMs = 3_000
/** The upper limit when reading the events that the `$by_category` projection has not processed yet. */
const maxUnlinkedCount = 500
/** If `$by_category` has more of the log than this left to read, counting the unlinked events would take the server seconds. */
const maxBacklogBytes = 16_000_000n

interface LinkedEvent {
  readonly event: RecordedEvent
  /** The revision of the link in the category stream. */
  readonly linkRevision: number
}

/**
 * Finds the newest events of a category, such as `room`, through the links that the `$by_category` system projection writes to `$ce-room`.
 * A filtered read of the log would be slow, because it has to scan all newer events, and there are very many after a projection rebuild.
 *
 * @param retryForMs How long to retry while the server is unavailable.
 */
export const createCategoryReader = (connection: EsdbConnection, retryForMs: number, { waitsForScans = true } = {}) => {
  const timeouts = { retryForMs, idleTimeoutMs, waitsForScans }
  const admin = createProjectionAdminClient(connection, 0)

  /** Reads a category stream backward and calls `select` on each link. Returns the first result that is not undefined. */
  const searchLinks = <Value>(category: string, select: (link: ResolvedEvent) => Value | undefined): Promise<Value | undefined> =>
    withRetry(connection, retryForMs, async () => {
      const options = { direction: BACKWARDS, fromRevision: END, resolveLinkTos: true } as const
      const startCall = () => connection.readStream(`$ce-${category}`, options)
      for await (const resolved of iterateStreamingCall<ResolvedEvent>(startCall, connection.closing, idleTimeoutMs)) {
        const value = select(resolved)
        if (value !== undefined) {
          return value
        }
      }
      return undefined
    })

  /** Finds the newest event in a category, skipping deleted events. If `types` is given, only JSON events of those types match. */
  const findLastLinked = (category: string, types?: ReadonlySet<string>): Promise<LinkedEvent | undefined> =>
    searchLinks(category, (resolved) => {
      const event = toRecordedEvent(resolved)
      // Skip links to events outside this category. Another program can write such a link to the category stream.
      if (!event || !resolved.link || !event.stream.startsWith(`${category}-`)) {
        return undefined
      }
      const isJson = resolved.event!.isJson && typeof resolved.event!.data === 'object'
      return !types || (isJson && types.has(event.type)) ? { event, linkRevision: Number(resolved.link.revision) } : undefined
    })

  /**
   * Returns the log position of the newest event that the category stream links to. The position is stored in the link, so it is available
   * even if the event was deleted.
   */
  const findLastLinkedPosition = async (category: string): Promise<bigint> => {
    const position = await searchLinks(category, ({ link, event }) => {
      const { $c: commitPosition } = ((link ?? event)?.metadata ?? {}) as { readonly $c?: unknown }
      return Number.isSafeInteger(commitPosition) ? BigInt(commitPosition as number) : event?.position?.commit
    })
    return position ?? -1n
  }

  /** Without a known progress, as on a server that runs no projections, the scan only takes longer. */
  const fetchProgress = (): Promise<CategoryProgress> => fetchCategoryProgress(admin).catch(() => ({ readUpTo: -1n, linkedUpTo: -1n }))

  const isFarBehind = async ({ readUpTo }: CategoryProgress): Promise<boolean> => {
    const [head] = readUpTo < 0n ? [] : await readLogRange(connection, timeouts, { direction: 'backwards', limit: 1 })
    // The projection's position does not move past link events, so they are not a backlog.
    return head !== undefined && head.type !== '$>' && head.position - readUpTo > maxBacklogBytes
  }

  /** Reads the events that are newer than all links of these categories. The projection's progress limits the scan of the log. */
  const readUnlinked = async (categories: readonly string[], progress: CategoryProgress): Promise<RecordedEvent[]> => {
    const positions = await Promise.all(categories.map(findLastLinkedPosition))
    const linkedUpTo = positions.reduce((a, b) => (a > b ? a : b), progress.linkedUpTo)
    const events = await readLogRange(connection, timeouts, {
      direction: 'forwards',
      from: linkedUpTo >= 0n ? linkedUpTo : undefined,
      limit: maxUnlinkedCount + 1,
      prefixes: categories.map((category) => `${category}-`),
    })
    return events.filter(({ position }) => position > linkedUpTo).slice(0, maxUnlinkedCount)
  }

  return {
    /**
     * Returns the revision of the newest link to an event of the given types, or -1 if there is none. The type filter is needed to measure
     * a projection's lag, because a projection advances its reported position only for the event types that it handles.
     */
    lastEntry: async (category: string, types?: ReadonlySet<string>): Promise<number> =>
      (await findLastLinked(category, types))?.linkRevision ?? -1,

    /**
     * Counts the events in a category that `$by_category` has not linked yet, up to 500. If the projection is far behind, returns 500
     * without counting, because frequent scans would slow it down further.
     */
    countUnlinked: async (category: string): Promise<number> => {
      const progress = await fetchProgress()
      if (await isFarBehind(progress)) {
        return maxUnlinkedCount
      }
      const unlinked = await readUnlinked([category], progress)
      // Do not count link events (`$>`) written by other programs. The server may file such an event under the category of the event that
      // it points to, so it might never appear in this category stream.
      return unlinked.filter(({ type }) => type !== '$>').length
    },

    /** Returns the newest event across several categories, or `unknown` if `$by_category` is far behind. */
    last: async (categories: readonly string[]): Promise<RecordedEvent | undefined | 'unknown'> => {
      const unlinked = await readUnlinked(categories, await fetchProgress())
      if (unlinked.length > 0) {
        return unlinked.length < maxUnlinkedCount ? unlinked.at(-1) : 'unknown'
      }
      const lastLinks = await Promise.all(categories.map((category) => findLastLinked(category)))
      return lastLinks.flatMap((link) => (link ? [link.event] : [])).toSorted((a, b) => (a.position > b.position ? -1 : 1))[0]
    },
  }
}
