import { createKeyedBatcher } from '#async'
import type { EventStore } from '#store'

/** Another program can delete a stream on EventStoreDB without moving the head. */
const maxAgeMs = 1_000

/**
 * Wraps a read of the log, so that it costs only a read of the head while nothing is written. Concurrent callers share the next read, never
 * one in flight, so a result includes every event that any instance had recorded before the call.
 */
export const cacheUntilLogChanges = <Value>(store: EventStore, load: () => Promise<Value>): (() => Promise<Value>) => {
  let cached: { readonly version: string; readonly value: Value; readonly expiresAt: number } | undefined

  const readInBatch = createKeyedBatcher<void, Value>(async (_key, callers) => {
    const version = `${await store.head()} ${store.invalidation.version}`
    if (cached?.version !== version || performance.now() > cached.expiresAt) {
      cached = { version, value: await load(), expiresAt: performance.now() + maxAgeMs }
    }
    const { value } = cached
    return callers.map(() => value)
  })
  return () => readInBatch('')
}
