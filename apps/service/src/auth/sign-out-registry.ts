import { withTimeout } from '#async'
import { signOutStreamPrefix } from '#ledger'
import { type SignOutRegistry } from '#platform'
import { createNonRoomEvent, type EventStore } from '#store'

const readTimeoutMs = 2_000

/** Records each ended session in its own stream, so that a lookup is one read. The event names only the session's random ID. */
export const createSignOutRegistry = (store: EventStore): SignOutRegistry => ({
  has: (sessionId) => {
    const hasEvent = async (): Promise<boolean> =>
      (await Array.fromAsync(store.readStream(signOutStreamPrefix + sessionId, { limit: 1 }))).length > 0
    // Operators need the console to diagnose a store outage, so an outage must not end every session.
    return withTimeout(readTimeoutMs, hasEvent).catch(() => false)
  },
  add: async (sessionId) => {
    // A conflict means that the session has already ended.
    await store.append(signOutStreamPrefix + sessionId, [createNonRoomEvent('SessionEnded', {}, new Date().toISOString())], 'noStream')
  },
})
