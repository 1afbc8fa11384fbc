import { KeyedMutex } from '#async'
import type { EventStore } from '#store'

const mutexes = new WeakMap<EventStore, KeyedMutex>()

/**
 * Serializes the erasures and retention batches on one store. Both read events and write them back, so if they ran concurrently, one could
 * restore data that the other has just removed.
 */
export const withRewriteLock = <Result>(store: EventStore, task: () => Promise<Result>): Promise<Result> => {
  const mutex = mutexes.get(store) ?? new KeyedMutex()
  mutexes.set(store, mutex)
  return mutex.runExclusive('rewrite', task)
}
