import { LRUCache } from 'lru-cache'
import { waitForRevision, type ReadStreamOptions, type RecordedEvent } from '#store'
import type { ServerStore } from './esdb-event-store.js'

/** A conflict matters only to the read that directly follows it, so old conflicts can be dropped. */
const conflictLimits = { max: 10_000, ttl: 10_000 }

/** Guarantees that a read after a conflict includes the events that caused the conflict. The server does not guarantee this. */
export const withReadAfterConflict = (store: ServerStore): ServerStore => {
  /** For each stream, the revision that the latest conflict reported, until a read has reached it. */
  const unreadRevisions = new LRUCache<string, number>(conflictLimits)

  async function* readAfterConflict(stream: string, revision: number, options: ReadStreamOptions = {}): AsyncGenerator<RecordedEvent> {
    let { from } = options
    // A read to the end of the stream shows whether it reached the revision. It usually does, which saves a second request.
    const readsToEnd = options.direction !== 'backwards' && options.limit === undefined
    if (readsToEnd) {
      for await (const event of store.readStream(stream, options)) {
        from = event.revision + 1
        yield event
      }
    }
    if (!readsToEnd || (from ?? 0) <= revision) {
      await waitForRevision(store, stream, revision)
      yield* store.readStream(stream, { ...options, from })
    }
    if (unreadRevisions.get(stream) === revision) {
      unreadRevisions.delete(stream)
    }
  }

  return {
    ...store,
    append: async (stream, events, expected) => {
      const result = await store.append(stream, events, expected)
      if (!result.ok && result.actual >= 0) {
        unreadRevisions.set(stream, result.actual)
      }
      return result
    },
    readStream: (stream, options) => {
      const revision = unreadRevisions.get(stream)
      return revision === undefined ? store.readStream(stream, options) : readAfterConflict(stream, revision, options)
    },
  }
}
