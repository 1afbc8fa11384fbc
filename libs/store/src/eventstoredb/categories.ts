import { BACKWARDS, END, type ResolvedEvent } from '@eventstore/db-client'
import type { RecordedEvent } from '#store'
import type { EsdbConnection } from './connection.js'
import { iterateCall } from './iterate-call.js'
import { readLogRange } from './read-range.js'
import { toRecordedEvent } from './recorded-event.js'
import { withRetry } from './retry.js'

/** Milliseconds for one answer. */
const silence = 3_000
/** Of the newest events, a link may still be under way. */
const recentEvents = 50
/** Unlinked events are counted so far. */
const countedTo = 500

/**
 * Finds the newest events of a category, such as `room`, by the links that the server's projection `$by_category` writes to
 * `$ce-room`. A filtered reading of the log looks at every event in between, and after a rebuild those are very many.
 * @param patience milliseconds for which a server that is unavailable is asked again
 */
export const createCategoryReader = (connection: EsdbConnection, patience: number) => {
  const readRecent = () =>
    readLogRange(connection, { patience, silence }, { direction: 'backwards', limit: recentEvents, pattern: '^[^$-][^-]*-' })

  /** The newest link of a category whose event is still there and fits. */
  const lastLinked = (category: string, types?: ReadonlySet<string>) =>
    withRetry(connection, patience, async () => {
      const range = { direction: BACKWARDS, fromRevision: END, resolveLinkTos: true } as const
      const open = () => connection.client.readStream(`$ce-${category}`, range)
      for await (const resolved of iterateCall<ResolvedEvent>(open, connection.closing, silence)) {
        const event = toRecordedEvent(resolved)
        if (event && resolved.link && (!types || types.has(event.type))) {
          return { event, link: Number(resolved.link.revision) }
        }
      }
      return undefined
    })

  const isLinked = async ({ stream, position }: RecordedEvent): Promise<boolean> =>
    ((await lastLinked(stream.slice(0, stream.indexOf('-'))))?.event.position ?? -1n) >= position

  return {
    /**
     * The number of the newest entry in a category's stream of links that names an event of those types; -1: there is none. A
     * projection does not say how far it is beyond what it handled.
     */
    lastEntry: async (category: string, types?: ReadonlySet<string>): Promise<number> => (await lastLinked(category, types))?.link ?? -1,

    /** How many events of a category have no link yet, counted to 500. */
    countUnlinked: async (category: string): Promise<number> => {
      const prefix = `${category}-`
      // In this order: what is linked in the meantime counts.
      const recent = await readRecent()
      const linkedTo = (await lastLinked(category))?.event.position ?? -1n
      const isComplete = recent.length < recentEvents || (await isLinked(recent.at(-1)!))
      const range = { direction: 'forwards', limit: countedTo, prefixes: [prefix], ...(linkedTo >= 0n && { from: linkedTo }) } as const
      const events = isComplete
        ? recent.filter(({ stream }) => stream.startsWith(prefix))
        : await readLogRange(connection, { patience, silence }, range)
      return events.filter(({ position }) => position > linkedTo).length
    },

    /**
     * The newest event of several categories.
     * @returns `unknown` while `$by_category` is behind, or does not run
     */
    last: async (categories: readonly string[]): Promise<RecordedEvent | undefined | 'unknown'> => {
      const recent = await readRecent()
      const found = recent.find(({ stream }) => categories.some((category) => stream.startsWith(`${category}-`)))
      if (found || recent.length < recentEvents) {
        return found
      }
      if (!(await isLinked(recent.at(-1)!))) {
        return 'unknown'
      }
      const linked = await Promise.all(categories.map((category) => lastLinked(category)))
      return linked.flatMap((one) => (one ? [one.event] : [])).toSorted((a, b) => (a.position > b.position ? -1 : 1))[0]
    },
  }
}
export type CategoryReader = ReturnType<typeof createCategoryReader>
