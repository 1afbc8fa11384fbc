import { PeriodicTask } from '#async'
import { createNonRoomEvent, readLastOwnEvent, type EventStore } from '#store'

const importStream = 'imports'
/** An import is considered finished when no line has been imported for this long. */
const idleTimeoutMs = 10_000
/** The minimum interval between two "import in progress" markers. */
const heartbeatIntervalMs = 2_000

/**
 * Tracks whether callbacks are being imported. A partly imported room can look active because its `RoomDestroyed` callback has not been
 * imported yet. Reconciliation must wait for the import, or it would record the destruction before that callback is imported. The "import
 * in progress" marker is written to the event store, because the import may be running in another instance or in `room-ledger import`.
 * @param now returns the current time in RFC 3339 format
 */
export const createImportTracker = (store: EventStore, now: () => string) => {
  let lastMarkerAt = -Infinity
  const writeMarker = async (): Promise<void> => {
    if (performance.now() - lastMarkerAt < heartbeatIntervalMs) {
      return
    }
    lastMarkerAt = performance.now()
    await store.append(importStream, [createNonRoomEvent('CallbacksImported', {}, now())], 'any')
  }
  return {
    /**
     * Runs the task, and marks an import as in progress until it ends.
     * @throws StoreUnavailableError
     */
    runImport: async <Result>(task: () => Promise<Result>): Promise<Result> => {
      await writeMarker()
      // A failed heartbeat can be ignored: another one follows, and the task itself fails if the store is unavailable.
      const heartbeat = new PeriodicTask({ intervalMs: heartbeatIntervalMs, run: writeMarker, onError: () => undefined })
      heartbeat.start()
      try {
        return await task()
      } finally {
        await heartbeat.stop()
        await writeMarker()
      }
    },
    /** @throws StoreUnavailableError */
    isImporting: async (): Promise<boolean> => {
      const event = await readLastOwnEvent(store, importStream)
      if (!event) {
        return false
      }
      return Date.parse(now()) - Date.parse(String(event.metadata['recordedAt'])) < idleTimeoutMs + heartbeatIntervalMs
    },
  }
}
export type ImportTracker = ReturnType<typeof createImportTracker>
