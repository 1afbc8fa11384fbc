import { PeriodicTask } from '#async'
import { createNonRoomEvent, type EventStore } from '#store'

const importStream = 'imports'
/** Milliseconds without a line after which an import counts as ended. */
const quietMs = 10_000
/** The mark is not written more often. */
const markEveryMs = 2_000

/**
 * Says whether callbacks are being imported. A room that is imported by half may look as if it were there still: the vendor would be
 * asked, and the room recorded as gone, though the callback that says so is in one of the next lines. The mark stands in the store,
 * since another instance, or `room-ledger import`, may be the one that imports.
 * @param now RFC 3339
 */
export const createImportTracker = (store: EventStore, now: () => string) => {
  let markedAt = -Infinity
  const mark = async (): Promise<void> => {
    if (performance.now() - markedAt < markEveryMs) {
      return
    }
    markedAt = performance.now()
    await store.append(importStream, [createNonRoomEvent('CallbacksImported', {}, now())], 'any')
  }
  return {
    /** Marks the time that this work takes as one of an import. @throws StoreUnavailable */
    runImport: async <Result>(work: () => Promise<Result>): Promise<Result> => {
      await mark()
      // A failed mark needs no report: another mark follows, and the work itself fails if the store is unavailable.
      const heartbeat = new PeriodicTask({ intervalMs: markEveryMs, run: mark, onError: () => undefined })
      heartbeat.start()
      try {
        return await work()
      } finally {
        await heartbeat.stop()
        await mark()
      }
    },
    /** @throws StoreUnavailable */
    isImporting: async (): Promise<boolean> => {
      for await (const { metadata } of store.readStream(importStream, { direction: 'backwards', limit: 1 })) {
        return Date.parse(now()) - Date.parse(String(metadata['recordedAt'])) < quietMs + markEveryMs
      }
      return false
    },
  }
}
export type ImportTracker = ReturnType<typeof createImportTracker>
