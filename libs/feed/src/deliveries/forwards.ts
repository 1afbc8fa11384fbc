import type { Consumers } from '#feed'
import { callbackSource, cursorOf, eventAt, locateCallback, shown, type RecordedCallbacks } from './callback-source.js'
import { amend, standingOf, type Attempt } from './deliver.js'
import type { ForwardTarget } from './forwarding.js'
import { skip, type NotSkipped } from './skip.js'
import { failingLanes } from './standing.js'

interface ForwardsOptions extends RecordedCallbacks {
  readonly targets: readonly ForwardTarget[]
  readonly consumers: Consumers
}

const pageSize = 500

/** The state of the backends that callbacks are forwarded to, and how an administrator skips a callback that is never taken. */
export const createForwards = ({ targets, consumers, ...callbacks }: ForwardsOptions) => {
  const { store, prefixes } = callbacks
  /** Cursor of the next callback after another one, in one stream or in all. */
  const nextAfter = async (after: string, lane?: string): Promise<string | null> => {
    const { signal } = new AbortController()
    const { items } = await callbackSource(callbacks).read({ after, lane, limit: pageSize, waitMs: 0, signal })
    return items[0] ? shown(items[0].cursor) : null
  }

  const locate = (cursor: string): Promise<bigint | undefined> => locateCallback(callbacks, cursor)
  const after = (position: bigint) => store.readAll({ after: position, prefixes })

  return {
    /** Seconds for which the oldest callback has waited for each backend; 0 = none waits. @throws StoreUnavailable */
    waiting: async () => {
      const all: { readonly name: string; readonly seconds: number }[] = []
      for (const { name } of targets) {
        const found = await consumers.find(name)
        if (!found) continue
        const { place, lanes } = standingOf(found)
        const next = await nextAfter(place)
        const times = Object.values(lanes).map(({ since }) => since)
        if (next !== null) times.push(String((await eventAt(store, next))?.metadata['recordedAt']))
        const seconds = times.map((time) => (Date.now() - Date.parse(time)) / 1000)
        all.push({ name, seconds: Math.max(0, ...seconds) })
      }
      return all
    },
    /** @throws StoreUnavailable */
    list: async () => {
      const all = []
      for (const { name, url } of targets) {
        const found = await consumers.find(name)
        if (!found) continue
        const standing = standingOf(found)
        const waiting = []
        for (const { lane, after, since, failures, retryAt, why } of failingLanes(standing))
          waiting.push({ stream: lane, next: await nextAfter(after, lane), since, failures, retryAt, answer: why })
        const { attempts = [] } = (found.progress.standing ?? {}) as { readonly attempts?: readonly Attempt[] }
        all.push({
          name,
          /** Without its query. */
          url,
          /** The next callback to pass on, where one is there; those of `waiting` come on their own. */
          next: await nextAfter(standing.place),
          /** Rooms, and kept commands, whose next callback is not taken, the one that has waited longest first. Others are not affected. */
          waiting,
          lastAnswers: attempts.toReversed().map(({ at, eventId, ok, answer, ms }) => ({ at, callback: shown(eventId), ok, answer, ms })),
        })
      }
      return all
    },
    /**
     * Leaves a callback out, and what lies before it in its stream.
     * @param cursor as it is listed; `now`: all that waits
     * @returns what is not known, or why not. @throws StoreUnavailable
     */
    skip: async (name: string, cursor: string): Promise<'target' | 'callback' | NotSkipped | undefined> => {
      if (!targets.some((target) => target.name === name)) return 'target'
      const skipped = cursor === 'now' ? await store.last(prefixes) : await eventAt(store, cursor)
      if (!skipped || !prefixes.some((prefix) => skipped.stream.startsWith(prefix))) return cursor === 'now' ? undefined : 'callback'
      const event = { ...skipped, cursor: cursorOf(skipped) }
      const rest = () => store.readStream(event.stream, { from: event.revision + 1 })
      const how = { locate, after, rest, now: new Date().toISOString() }
      return amend(consumers, name, (standing) =>
        cursor === 'now' ? { ...standing, place: event.cursor, lanes: {} } : skip(standing, event, how),
      )
    },
  }
}
export type Forwards = ReturnType<typeof createForwards>
