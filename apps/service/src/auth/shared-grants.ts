import { setTimeout as sleep } from 'node:timers/promises'
import { withTimeout } from '#async'
import { sessionGrantStreamPrefix } from '#ledger'
import type { SharedGrants } from '#platform'
import { appendPastForeignEvents, createNonRoomEvent, type EventStore } from '#store'

const storeTimeoutMs = 2_000
const pollIntervalMs = 100
/** Longer than the issuer's timeouts. After this wait, the instance that has the lock is taken to have crashed. */
const lockTimeoutMs = 20_000
/** Enough to reach the last grant behind the locks of crashed instances. */
const tailLength = 5
/** Twice as long as a session can last, so that a wrong clock does not expire a grant that is in use. */
const maxGrantAgeMs = 24 * 3_600_000

/** Operators need the console to diagnose a store outage, so an outage must not end every session. */
const tryStore = <Result>(task: () => Promise<Result>): Promise<Result | undefined> =>
  withTimeout(storeTimeoutMs, task).catch(() => undefined)

/** Keeps each session's grants in its own stream. The session is locked while the last event is a `RenewalStarted`. */
export const createSharedGrants = (store: EventStore): SharedGrants => ({
  read: async (sessionId) => {
    const stream = sessionGrantStreamPrefix + sessionId
    const readTail = () => tryStore(() => Array.fromAsync(store.readStream(stream, { direction: 'backwards', limit: tailLength })))
    const deadline = performance.now() + lockTimeoutMs
    let tail = await readTail()
    while (tail?.[0]?.type === 'RenewalStarted' && performance.now() < deadline) {
      await sleep(pollIntervalMs)
      tail = await readTail()
    }
    const lastRevision = tail?.[0]?.revision ?? -1
    return {
      sealed: String(tail?.find(({ type }) => type === 'GrantSaved')?.data['sealed'] ?? ''),
      tryLock: async () => {
        const lock = createNonRoomEvent('RenewalStarted', {}, new Date().toISOString())
        const result = await tryStore(() => appendPastForeignEvents(store, stream, [lock], lastRevision))
        // If the server hides the stream's events, every attempt conflicts, so a conflict alone does not prove that there is a rival.
        return result?.ok !== false || ((await readTail())?.[0]?.revision ?? -1) <= lastRevision
      },
    }
  },
  save: async (sessionId, sealed) => {
    const event = createNonRoomEvent('GrantSaved', { sealed }, new Date().toISOString())
    const stream = sessionGrantStreamPrefix + sessionId
    // Every save tries to set the expiry, because an earlier attempt may have failed.
    await Promise.all([
      tryStore(() => store.append(stream, [event], 'any')),
      tryStore(async () => store.expireStream(stream, maxGrantAgeMs)),
    ])
  },
})
