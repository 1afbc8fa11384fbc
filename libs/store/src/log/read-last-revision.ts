import type { EventStore } from '../port/event-store.js'

/**
 * Returns the revision of the stream's last event, which may be a foreign event, or -1 if the stream is empty.
 * @throws StoreUnavailableError
 */
export const readLastRevision = async (store: EventStore, stream: string): Promise<number> =>
  store.peekRevision(stream) ??
  (await Array.fromAsync(store.raw.readStream(stream, { direction: 'backwards', limit: 1 })))[0]?.revision ??
  -1
