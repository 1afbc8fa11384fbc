import { LRUCache } from 'lru-cache'
import { KeyedMutex } from '#async'
import { readStreamFromLog, type ReadStreamOptions, type RecordedEvent } from '#store'
import type { ServerStore } from './esdb-event-store.js'

/** How long the result of a stream's inspection is reused. Most reads that return nothing only look for new events. */
const inspectionTtlMs = 10_000

/**
 * Makes reads of the given streams complete even if a limit, a truncation, or a deletion hides their events. Those events are then read
 * from the log, which has them until the next scavenge. Otherwise, one setting on the server could undo an erasure or a legal hold.
 */
export const withCompleteStateStreams = (store: ServerStore, stateStreams: readonly string[]): ServerStore => {
  const mutex = new KeyedMutex()
  const scans = new Map<string, { readonly events: readonly RecordedEvent[]; readonly position: bigint }>()
  const restrictions = new LRUCache<string, boolean>({ max: stateStreams.length, ttl: inspectionTtlMs })
  const lastSeenRevisions = new Map<string, number>()

  const isRestricted = async (stream: string): Promise<boolean> => {
    const cached = restrictions.get(stream)
    if (cached !== undefined) {
      return cached
    }
    const hasRestriction = (await store.inspectStream(stream)).restriction !== undefined
    restrictions.set(stream, hasRestriction)
    return hasRestriction
  }

  /** Only the first call for a stream scans the whole log. */
  const scanLog = (stream: string): Promise<readonly RecordedEvent[]> =>
    mutex.runExclusive(stream, async () => {
      const head = await store.head()
      const previous = scans.get(stream)
      // The log is shorter than before if a backup was restored.
      const start = previous && previous.position <= head ? previous : { events: [], position: -1n }
      const newEvents = await Array.fromAsync(readStreamFromLog(store, stream, start.position))
      const events = [...start.events, ...newEvents.filter(({ position }) => position <= head)]
      scans.set(stream, { events, position: head })
      return events
    })

  async function* readCompletely(stream: string, options: ReadStreamOptions = {}): AsyncGenerator<RecordedEvent> {
    const isForward = options.direction !== 'backwards'
    const { limit = Infinity } = options
    let nextRevision = options.from ?? (isForward ? 0 : Infinity)
    let count = 0
    for await (const event of store.readStream(stream, options)) {
      lastSeenRevisions.set(stream, Math.max(event.revision, lastSeenRevisions.get(stream) ?? -1))
      if (isForward && event.revision > nextRevision) {
        break
      }
      nextRevision = event.revision + (isForward ? 1 : -1)
      count += 1
      yield event
    }
    if (count === limit || nextRevision < 0) {
      return
    }
    const isKnownEventMissing = (lastSeenRevisions.get(stream) ?? -1) >= (isForward ? nextRevision : 0)
    if (isKnownEventMissing) {
      restrictions.delete(stream)
    }
    if ((isKnownEventMissing || count === 0) && (await isRestricted(stream))) {
      const events = (await scanLog(stream)).filter(({ revision }) => (isForward ? revision >= nextRevision : revision <= nextRevision))
      yield* (isForward ? events : events.toReversed()).slice(0, limit - count)
    }
  }

  return {
    ...store,
    readStream: (stream, options) => (stateStreams.includes(stream) ? readCompletely(stream, options) : store.readStream(stream, options)),
  }
}
